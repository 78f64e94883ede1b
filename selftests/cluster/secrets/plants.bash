# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# those of secrets.sh and lib.sh
#
# The places of secrets, for secrets.sh. Add one with every setting or command that takes one.

# configure FILE LINE...: with secrets in its comments.
configure() {
	printf '%s\n' "# $MARK-comment" "${@:2}" "Group = 1 # $MARK-comment" >"/etc/paxos/$1"
}
# script NAME LINE...: $work/NAME runs these lines, and records what another user sees of all
# processes meanwhile. It also logs $PASSWORD by itself, as fence agents and sudo do.
script() {
	cat >"$work/$1" <<-END
		#!/bin/bash
		$(printf '%s\n' "${@:2}")
		[ ! -e $SEEN/$1 ] || exit 1
		${stranger[*]} cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\0' '\n' >$SEEN/$1
		systemd-cat -t $1 sh -c 'echo "logs \$PASSWORD"; sleep 0.2'
		exit 1
	END
	chmod +x "$work/$1"
}
# request I PORT METHOD PATH BODY
request() { printf %s "$5" >"$work/body" && on "$1" http "$2" "$3" "$4" "$work/body"; }
succeeds() { request "$@" >"$work/answer" && grep -q '^HTTP/1.. 200' "$work/answer"; }

# A key has 16 bytes.
secrets_are_in_the_agents_files() {
	local i
	printf %s "$MARK-key" | base64 >/etc/paxos/key
	paxosd config 10.77.0.{1,2} >"$work/config"
	for i in 1 2; do
		sed "/^Key = /c KeyFile = /etc/paxos/key # $MARK-comment\\
OtherKey = $(printf %s "$MARK-old" | base64)\\
StateDirectory = /var/lib/paxos-$i\\
Metrics = $METRICS/$i.prom\\
Grant = stranger write public/" "$work/config" >"/etc/paxos/$i.conf"
		(umask 0 && on "$i" paxosd setup "/etc/paxos/$i.conf")
		unit "paxosd@$i" "$i" paxosd "/etc/paxos/$i.conf"
	done
	until_true is_fine 1
	until_true on 1 "${stranger[@]}" paxosctl kv put public/app harmless
}

secrets_are_in_the_store() {
	on 1 paxosctl kv put app "$MARK-value"
	on 1 paxosctl kv put "app/$MARK-name" ''
	on 1 paxosctl propose "$MARK-proposal"
	on 1 paxosctl queue push app "$MARK-item"
	on 1 paxosctl queue push "$MARK-queue" ''
	planted value on 2 paxosctl kv get app
	planted name on 2 paxosctl kv get --prefix app/
	planted queue on 2 paxosctl kv get --prefix ''
	planted proposal on 2 paxosctl read
}

# Users may well give their own units such names.
secrets_are_in_commands_under_a_lock() {
	local command
	# shellcheck disable=SC2016	# for that shell
	local -a job=(sh -c 'echo "$(cat) $PASSWORD"; exec sleep 9999')
	for command in lock elect 'queue work'; do
		# shellcheck disable=SC2086	# words
		unit "paxos-${command% *}" 1 paxosctl $command app -- "${job[@]}"
		until_true journal_has "paxos-${command% *}" "$MARK-environment"
	done
	journal_has paxos-queue "$MARK-item"
	unit paxos-service 1 paxosctl service register web 10.77.0.1:80 -- "${job[@]}"
	until_true journal_has paxos-service "$MARK-environment"
}

secrets_are_in_the_gateways() {
	local -a tls=('Certificate = /etc/paxos/tls.pem' 'PrivateKey = /etc/paxos/tls.key')
	local name
	openssl req -x509 -config /dev/null -newkey ed25519 -nodes -subj /CN=localhost \
		-keyout /etc/paxos/tls.key -out /etc/paxos/tls.pem
	also_secret "$(sed -n 2p /etc/paxos/tls.key)"
	name=$(printf %s "$MARK-super-password" | head -c 20 | base64)
	echo "app:$MARK-sasl" >/etc/paxos/users
	keytab "$MARK-keytab" >/etc/paxos/keytab
	echo "$MARK-token" >/etc/paxos/tokens
	echo "$MARK-read-token" >/etc/paxos/read-tokens
	configure etcd.conf "${tls[@]}" 'Listen = 127.0.0.1:2379, https://127.0.0.1:2380' \
		'MetricsListen = 127.0.0.1:2381' "Metrics = $METRICS/etcd.prom"
	configure zookeeper.conf "${tls[@]}" 'Listen = 127.0.0.1:2181, https://127.0.0.1:2281' \
		'MetricsListen = 127.0.0.1:7000' "Metrics = $METRICS/zookeeper.prom" \
		'SASLUserFile = /etc/paxos/users' "SuperDigest = super:$name" 'FourLetterWords = *' \
		'KerberosKeytab = /etc/paxos/keytab'
	configure consul.conf "${tls[@]}" 'Listen = 127.0.0.1:8500, https://127.0.0.1:8501' \
		'MetricsListen = 127.0.0.1:9107' "Metrics = $METRICS/consul.prom" \
		'TokenFile = /etc/paxos/tokens' 'ReadOnlyTokenFile = /etc/paxos/read-tokens'
	for name in etcd zookeeper consul; do
		unit paxos-$name 1 paxos-$name /etc/paxos/$name.conf
	done
	plant_in_open_consul
	until_true succeeds 1 8500 PUT "/v1/kv/app?token=$MARK-token" "$MARK-consul"
	planted consul on 1 http 8500 GET "/v1/kv/app?raw&token=$MARK-read-token"
	not succeeds 1 8500 PUT "/v1/kv/app?token=$MARK-wrong-token" ''
	until_true word ruok
	plant_in_etcd
	plant_in_consul_acls
}

# keytab KEY: of the principal zookeeper/a@A, for AES-256. Its one entry has 64 bytes.
keytab() {
	printf '\5\2\0\0\0\100\0\2\0\1A\0\11zookeeper\0\1a\0\0\0\1\0\0\0\1\1\0\22\0\40%-32s' "$1"
}

plant_in_consul_acls() {
	echo "00000000-0000-4000-8000-$MARK" >/etc/paxos/default-token
	configure acl.conf 'Prefix = acl/' 'Listen = 127.0.0.1:8510' 'DNSListen = none' \
		'ACLDefaultPolicy = deny' 'DefaultTokenFile = /etc/paxos/default-token'
	unit paxos-consul 1 paxos-consul /etc/paxos/acl.conf
	until_true succeeds 1 8510 PUT /v1/acl/bootstrap ''
	also_secret "$(field SecretID "$(<"$work/answer")")"
	succeeds 1 8510 PUT "/v1/acl/token?token=$(field SecretID "$(<"$work/answer")")" \
		"{\"SecretID\": \"00000000-0000-4000-8001-$MARK\"}"
	grep -q "$MARK" "$work/answer"
}

# Host 2's serves everybody, as by default. Its checks ask its own page of metrics.
plant_in_open_consul() {
	mkdir /etc/paxos/open.d
	cat >/etc/paxos/open.d/app.json <<-END
		{"service": {"name": "app", "token": "$MARK-service-token", "check": {
			"http": "http://127.0.0.1:9107/metrics", "interval": "10s",
			"header": {"Authorization": ["$MARK-header"]}, "body": "$MARK-body"}}}
	END
	configure open.conf 'Prefix = open/' 'ServiceDirectory = /etc/paxos/open.d' \
		'MetricsListen = 127.0.0.1:9107'
	unit paxos-consul 2 paxos-consul /etc/paxos/open.conf
	until_true has_checked app
}
# has_checked SERVICE
has_checked() { [[ $(on 2 http 8500 GET "/v1/health/checks/$1") == *'"Output":"HTTP '* ]]; }

plant_in_etcd() {
	local login="\"name\": \"root\", \"password\": \"$MARK-etcd-password\""
	until_true succeeds 1 2379 POST /v3/kv/put \
		"{\"key\": \"YXBw\", \"value\": \"$(echo "$MARK-etcd" | base64)\"}"
	planted etcd on 1 paxosctl kv get --prefix etcd/
	succeeds 1 2379 POST /v3/auth/user/add "{$login}"
	succeeds 1 2379 POST /v3/auth/role/add '{"name": "root"}'
	succeeds 1 2379 POST /v3/auth/user/grant '{"user": "root", "role": "root"}'
	succeeds 1 2379 POST /v3/auth/enable '{}'
	succeeds 1 2379 POST /v3/auth/authenticate "{$login}"
	also_secret "$(field token "$(<"$work/answer")")"
}

secrets_are_in_urls() {
	local url="http://app:$MARK-login@127.0.0.1:9107/metrics?token=$MARK-query"
	succeeds 2 8500 PUT /v1/agent/service/register \
		"{\"Name\": \"url\", \"Check\": {\"HTTP\": \"$url\", \"Interval\": \"10s\"}}"
	until_true has_checked url
	planted login on 1 paxosctl kv get --prefix open/
	unit registered 1 paxosctl service register registered "$url"
	unit pairs 1 paxosctl service register pairs "host=db password=${url##*=}"
	until_true planted query on 1 paxosctl service list pairs
	until_true planted query on 1 paxosctl service list registered
	until_true lists registered
}
lists() { [[ $(on 2 http 8500 GET /v1/catalog/services) == *"\"$1\""* ]]; }

secrets_are_in_a_fence_command() {
	script fence cat
	configure dlm.conf "FenceCommand = $work/fence" "FenceOption = password=$MARK-option" \
		"Metrics = $METRICS/dlm.prom"
	unit paxos-dlm 1 paxos-dlm /etc/paxos/dlm.conf
	until_true journal_has paxos-dlm 'is ready'
	dead 3 1000 'watchdog=0 program=1 disks=0'
	until_true journal_has paxos-dlm "logs $MARK-environment"
	until_true journal_has paxos-dlm "password=$MARK-option"
}

# The service fails on host 1, which the store records, and then on host 2.
secrets_are_in_a_check() {
	# shellcheck disable=SC2016	# for that shell
	script check 'echo "cannot log in with $LOGIN"'
	# Without the exit, some shells would replace themselves with the script.
	configure app.failover 'Address = 10.77.0.100/24' 'StartTimeout = 2s' 'Tolerance = 5s' \
		"Check = LOGIN=$MARK-check $work/check || exit"
	unit paxos-failover@app 1 paxos-failover /etc/paxos/app.failover
	until_true journal_has paxos-failover@app "logs $MARK-environment"
	RUNTIME_DIRECTORY=/run/paxos-failover-2 unit paxos-failover@app 2 \
		paxos-failover /etc/paxos/app.failover
	until_true on 1 paxosctl kv get dlm/failover/app/failed/1
	journal_has paxos-failover@app "cannot log in with $MARK-check"
	until_true warns 2 'the check fails'
}

# mistake UNIT FILE LINE: its program reads FILE with one more line, and refuses that.
mistake() {
	local wrong=/etc/paxos/wrong-$2
	cat "/etc/paxos/$2" - <<<"$3" >"$wrong"
	# shellcheck disable=SC2016	# for that shell
	TAG=${1%@*} unit "$1" 1 sh -c '"$0" --check "$1"; sleep 9' "${1%@*}" "$wrong"
	until_true journal_has "$1" "$wrong:"
}

secrets_are_in_lines_with_mistakes() {
	mistake paxos-failover@wrong app.failover "Unit = app --login $MARK-mistake/"
	journal_has paxos-failover@wrong "$MARK-mistake"
	mistake paxos-dlm dlm.conf "FenceOption = $MARK-mistake"
	mistake paxos-etcd etcd.conf "$MARK-mistake = 1"
	mistake paxos-zookeeper zookeeper.conf "KerberosKeytab = $MARK-mistake"
	mistake paxos-consul consul.conf "DefaultTokenFile = /$MARK-mistake"
	echo "$MARK-mistake = 1" >>/etc/paxos/2.conf
	kill -HUP "$(<"$UNITS/paxosd@2.service/cgroup.procs")"
	until_true journal_has paxosd@2 "$MARK-mistake"
}

# It goes on running, because its certificate never arrives.
secrets_are_in_the_arguments_of_a_migration() {
	mkfifo "$work/certificate"
	unit migration 1 paxos-etcd-migrate verify --endpoints https://127.0.0.1:2380 \
		--cacert "$work/certificate" --user "root:$MARK-user" --dest-user root \
		--dest-password="$MARK-password" https://127.0.0.1:2380
	until_true grep -x wait_for_partner "/proc/$(<"$UNITS/migration.service/cgroup.procs")/wchan"
}
