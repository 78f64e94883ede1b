# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# lib.sh's
#
# What record-1e1d7c9.sh asks the gateways. GATEWAY_fill writes what goes into the
# archives, GATEWAY_read reads all of it, and GATEWAY_write builds on it.

ask() { sed 's/^/> /' | replay "$1"; }

# --- etcd -------------------------------------------------------------------

ask_etcd() { sed 's|^|POST /v3/|' | ask etcd; }

# "secret" at bcrypt's lowest cost. Only bob has the default cost, which is slow in a guest.
# shellcheck disable=SC2016	# not a variable
HASH='<$2a$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW>'

etcd_fill() {
	local lease
	lease=$(ask_etcd <<<'lease/grant {"TTL": 80000}' | sed -n 's/.*"ID": "\([0-9]*\)".*/\1/p')
	echo "$lease" >"$work/etcd-lease"
	ask_etcd <<<'kv/put {"key": </app/greeting>, "value": <hello>}'
	state 1 commit >"$work/etcd-revision"
	ask_etcd <<-END
		lease/grant {"ID": 7, "TTL": 86400}
		kv/put {"key": </app/greeting>, "value": <hello world>}
		kv/put {"key": </app/chosen>, "value": <one>, "lease": 7}
		kv/put {"key": </app/chosen>, "value": <two>, "ignore_lease": true}
		kv/put {"key": </app/granted>, "value": <three>, "lease": "$lease"}
		kv/put {"key": </app/deleted>}
		kv/deleterange {"key": </app/deleted>}
		kv/put {"key": </empty>}
		kv/put {"key": "AP8A", "value": "/wD/"}
		kv/put {"key": </large>, "value": <*70000>}
		election/campaign {"name": </office>, "value": <me>, "lease": 7}
		auth/role/add {"name": "root"}
		auth/user/add {"name": "demoted", "hashedPassword": $HASH}
		auth/user/grant {"user": "demoted", "role": "root"}
		auth/role/delete {"role": "root"}
		auth/role/add {"name": "root"}
		auth/user/add {"name": "root", "hashedPassword": $HASH}
		auth/user/grant {"user": "root", "role": "root"}
		auth/role/add {"name": "app"}
		auth/role/grant {"name": "app", "perm": {"permType": 2, "key": </app/>, "range_end": </app0>}}
		auth/role/grant {"name": "app", "perm": {"permType": 1, "key": </inbox>}}
		auth/role/add {"name": "reader"}
		auth/role/grant {"name": "reader", "perm": {"permType": 0, "key": </empty>}}
		auth/user/add {"name": "alice", "hashedPassword": $HASH}
		auth/user/grant {"user": "alice", "role": "app"}
		auth/user/grant {"user": "alice", "role": "reader"}
		auth/user/add {"name": "bob", "password": "builder"}
		auth/user/add {"name": "machine", "options": {"no_password": true}}
		auth/enable {}
	END
}

etcd_read() {
	ask_etcd <<-END
		kv/range {"key": </empty>}
		auth/authenticate {"name": "alice", "password": "wrong"}
		auth/authenticate {"name": "machine", "password": ""}
		auth/authenticate {"name": "alice", "password": "secret"}
		kv/range {"key": </app/>, "range_end": </app0>}
		kv/range {"key": </app/>, "range_end": </app0>, "revision": $(<"$work/etcd-revision")}
		kv/range {"key": </empty>}
		kv/range {"key": </inbox>}
		auth/authenticate {"name": "demoted", "password": "secret"}
		auth/user/list {}
		auth/authenticate {"name": "root", "password": "secret"}
		auth/status {}
		auth/user/list {}
		auth/user/get {"name": "alice"}
		auth/role/list {}
		auth/role/get {"role": "app"}
		auth/role/get {"role": "reader"}
		kv/range {"key": "AA==", "range_end": "AA==", "count_only": true}
		kv/range {"key": "AP8A"}
		kv/range {"key": </large>}
		election/leader {"name": </office>}
		lease/leases {}
		lease/timetolive {"ID": 7, "keys": true}
		lease/timetolive {"ID": "$(<"$work/etcd-lease")", "keys": true}
	END
}

etcd_write() {
	ask_etcd <<-END
		auth/authenticate {"name": "alice", "password": "secret"}
		kv/put {"key": </empty>}
		kv/put {"key": </inbox>, "value": <mail>}
		kv/txn {"compare": [{"key": </app/greeting>, "target": "VERSION", "version": 2}], "success": [{"request_put": {"key": </app/greeting>, "value": <again>}}]}
		kv/put {"key": </app/new>, "lease": "$(<"$work/etcd-lease")"}
		lease/keepalive {"ID": "$(<"$work/etcd-lease")"}
		auth/authenticate {"name": "root", "password": "secret"}
		kv/put {"key": </large>, "value": <*40000>, "prev_kv": true}
		lease/grant {"ID": 7, "TTL": 60}
		lease/revoke {"ID": 7}
		election/leader {"name": </office>}
		auth/role/grant {"name": "reader", "perm": {"key": </>, "range_end": <0>}}
		auth/user/grant {"user": "bob", "role": "reader"}
		auth/role/delete {"role": "app"}
		auth/user/get {"name": "alice"}
		auth/authenticate {"name": "bob", "password": "builder"}
		kv/range {"key": </>, "range_end": <0>}
	END
}

# --- ZooKeeper --------------------------------------------------------------

zookeeper_fill() {
	local longest=$((0xffffffffff)) empty=''
	ask zookeeper <<-END | tee "$work/filled"
		open
		create /app persistent first
		set /app 0 second
		create /app/null persistent
		create /app/empty persistent $empty
		create /large persistent *70000
		create /queue persistent
		create /queue/item- sequential a
		create /queue/item- sequential b
		delete /queue/item-0000000000 0
		create /queue/ended ephemeral
		close
		open
		auth alice:secret
		create /private persistent hidden
		acl /private 0 31 auth alice 1 ip 10.77.0.0/24
		create /public persistent shown
		acl /public 0 31 auth alice 1 world anyone
		create /queue/owner ephemeral me
		acl /queue/owner 0 3 world anyone
		create /lock container
		create /lock/holder- ephemeral-sequential me
		create /unused container
		create /lasting- ttl-sequential decades $longest
		create /brief ttl expired 5000
		create /brief/child persistent
		session
	END
	tail -n 1 "$work/filled" >"$work/zookeeper-session"
}

zookeeper_read() {
	ask zookeeper <<-END
		open
		tree /private
		auth alice:secret
		tree /
		close
	END
}

zookeeper_write() {
	ask zookeeper <<-END
		open $(<"$work/zookeeper-session")
		set /public 0 refused
		auth alice:secret
		set /public 0 allowed
		acl /private 0 31 world anyone
		acl /private 1 31 world anyone
		set /app 0 refused
		set /app 1 third
		set /large 0 *40000
		delete /app 2
		delete /app/null 0
		create /app/empty persistent
		create /lock/holder-0000000000/child persistent
		create /queue/item- sequential c
		create /lock/holder- ephemeral-sequential again
		tree /lock
		delete /brief/child 0
		close
		open
		reaped /lock
		reaped /brief
		tree /
		close
	END
}

# --- Consul -----------------------------------------------------------------

ask_consul() { sed 's| | /v1/|' | ask consul; }

# consul_session NAME FIELDS: its ID is then in $work/NAME.
consul_session() {
	ask_consul <<<"PUT session/create {\"Name\": \"$1\", $2}" |
		sed -n 's/^{"ID": "\(.*\)"}$/\1/p' | grep . >"$work/$1"
}

consul_fill() {
	ask_consul <<-END
		PUT kv/app/greeting hello
		PUT kv/app/greeting?flags=42 hello world
		PUT kv/app/empty
		PUT kv/large *70000
		PUT txn [{"KV": {"Verb": "set", "Key": "app/binary", "Value": "/wD/"}}]
		PUT catalog/register {"Node": "Outside", "ID": "40e4a748-2192-161a-0510-9bf59fe950b5", "Address": "10.77.0.9", "TaggedAddresses": {"wan": "10.78.0.9"}, "NodeMeta": {"rack": "7"}, "Service": {"ID": "db1", "Service": "db", "Tags": ["primary"], "Port": 5432, "Meta": {"version": "15"}, "Weights": {"Passing": 3, "Warning": 2}}, "Checks": [{"CheckID": "power", "Name": "Power", "Status": "passing"}, {"CheckID": "lag", "Name": "Lag", "ServiceID": "db1", "Status": "warning", "Notes": "a note", "Output": "3 s"}]}
		PUT agent/service/register {"Name": "web", "Tags": ["blue"], "Address": "10.77.0.1", "Port": 80, "EnableTagOverride": true, "Check": {"TTL": "24h"}}
		PUT agent/check/pass/service:web?note=fine
		PUT agent/service/register {"Name": "cache", "Port": 11211}
		PUT agent/service/maintenance/cache?enable=true&reason=repair
	END
	consul_session timed '"TTL": "86400s", "LockDelay": "0s"'
	consul_session checked '"Node": "Outside", "NodeChecks": ["power"], "Behavior": "delete"'
	consul_session waiting '"NodeChecks": []'
	consul_session ended '"LockDelay": "60s"'
	ask_consul <<-END
		PUT kv/locks/released?acquire=$(<"$work/timed") one
		PUT kv/locks/deleted?acquire=$(<"$work/checked") two
		PUT kv/locks/delayed?acquire=$(<"$work/ended") three
		PUT session/destroy/$(<"$work/ended")
	END
}

consul_read() {
	ask_consul <<-END
		PUT kv/locks/delayed?acquire=$(<"$work/waiting") refused
		GET kv/?recurse
		GET kv/?keys&separator=/
		GET session/list
		GET catalog/nodes
		GET catalog/services
		GET catalog/service/db?tag=primary
		GET health/state/any
		GET health/service/web?passing
		GET health/service/cache?passing
		GET agent/services
		GET agent/checks
	END
}

consul_write() {
	local index
	index=$(ask_consul <<<'GET kv/app/greeting' | sed -n 's/.*"ModifyIndex": \([0-9]*\).*/\1/p')
	ask_consul <<-END
		PUT kv/app/greeting?cas=$((index - 1)) refused
		PUT kv/app/greeting?cas=$index again
		PUT kv/large *40000
		DELETE kv/app/empty
		PUT session/renew/$(<"$work/timed")
		PUT kv/locks/released?acquire=$(<"$work/waiting") refused
		PUT session/destroy/$(<"$work/timed")
		PUT kv/locks/released?acquire=$(<"$work/waiting") next
		PUT catalog/deregister {"Node": "Outside", "CheckID": "power"}
		PUT catalog/register {"Node": "Outside", "SkipNodeUpdate": true, "Address": "10.77.0.9", "Service": {"ID": "db1", "Service": "db", "Port": 5433}}
		PUT agent/check/warn/service:web?note=slow
		PUT agent/service/deregister/cache
		GET kv/?recurse
		GET session/list
		GET catalog/services
		GET catalog/node/outside
		GET health/state/any
	END
}
