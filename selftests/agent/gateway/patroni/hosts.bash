# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# PostgreSQL with Patroni on the hosts of scripts/cluster: what `failover` and `demo`
# share. Sourced in the guest, where $PAXOS_SHARED has the programs, after
# ../../../net/lib.sh. STORE is paxos-etcd (the default), paxos-zookeeper, paxos-consul or etcd.

: "${top:?}" "${cluster:?}"	# of lib.sh
pg=/run/pg		# the root of PostgreSQL's programs
client=10.77.0.100	# who uses the database: the address of the switch
observer=10.77.0.101	# this shell

# The store's address, and Patroni's settings for it.
case ${STORE:=paxos-etcd} in
paxos-zookeeper)
	store_address=127.0.0.1:2181
	store_settings=$'zookeeper:\n  hosts: '$store_address
	;;
paxos-consul)
	store_address=127.0.0.1:8500
	store_settings=$'consul:\n  register_service: true\n  host: '$store_address
	;;
*)
	store_address=127.0.0.1:2379
	store_settings=$'etcd3:\n  host: '$store_address
	;;
esac

# begin_postgres: after `cluster up 3`.
begin_postgres() {
	[ "$STORE" = etcd ] || modprobe paxos_kv
	mkdir -p $pg
	mount -o ro "$PAXOS_SHARED" $pg
	# A host that loses its power keeps its page cache, so a disk would only cost time.
	mount -t tmpfs -o mode=755,size=1G srv $pg/srv
	mount -t tmpfs -o mode=1777 tmp $pg/tmp
	mount --rbind /dev $pg/dev
	mount --bind /proc $pg/proc
	mount --bind "$top" $pg/paxos
	ip -n paxos-net address add $client/24 dev br0
	# So that this shell can ask Patroni without starting a program.
	ip -batch - <<-END
		link add observer type veth peer name observer netns paxos-net
		address add $observer/24 dev observer
		link set observer up
	END
	ip -n paxos-net link set observer master br0 up
	(cd $pg/usr/lib/postgresql && echo *) >$pg/srv/version
}
# kill_all NETWORK: until nobody is left there, because some begin meanwhile. Others end
# by themselves, as PostgreSQL's helpers do without it: that is no failure.
kill_all() {
	local -a pids
	while mapfile -t pids < <(ip netns pids "paxos-$1") && [ ${#pids[@]} -gt 0 ]; do
		kill -KILL "${pids[@]}" || true
		nap 100
	done
}
end_postgres() {
	local i
	for i in net 1 2 3; do
		[ ! -e "/run/netns/paxos-$i" ] || kill_all "$i"
	done
	umount -l $pg
}

# as_postgres NETWORK COMMAND...: with Debian's programs, and the network of that host,
# or of the client's (net).
as_postgres() {
	local network=$1 version
	shift
	read -r version <$pg/srv/version
	nsenter "--net=/run/netns/paxos-$network" \
		unshare --root $pg --wd /tmp --setgid 100 --setuid 100 \
		env HOME=/tmp PGCONNECT_TIMEOUT=5 PGUSER=postgres PGDATABASE=postgres \
		PATH="/usr/lib/postgresql/$version/bin:/usr/bin:/bin" "$@"
}

# configure I: as in agent/docs/patroni.md, but with shorter times, and without passwords.
configure() {
	local i=$1 own=10.77.0.$1 version
	version=$(<$pg/srv/version)
	mkdir "$pg/srv/$i"
	cat >"$pg/srv/$i/patroni.yml" <<END
scope: test
name: host$i
restapi:
  listen: $own:8008
  connect_address: $own:8008
$store_settings
bootstrap:
  dcs:
    ttl: 15
    loop_wait: 3
    retry_timeout: 5
    synchronous_mode: true
    postgresql:
      use_pg_rewind: true
      parameters:
        shared_buffers: 16MB
        max_connections: 20
        wal_sender_timeout: 10s
        wal_receiver_timeout: 10s
  method: copy
  copy:
    command: cp -r /var/lib/postgresql/empty /srv/$i/data
    no_params: true
  pg_hba:
    - host all all 10.77.0.0/24 trust
    - host replication replicator 10.77.0.0/24 trust
postgresql:
  listen: $own:5432
  connect_address: $own:5432
  data_dir: /srv/$i/data
  bin_dir: /usr/lib/postgresql/$version/bin
  pgpass: /srv/$i/pgpass
  basebackup:
    - checkpoint: fast
    - no-manifest
  authentication:
    superuser:
      username: postgres
    replication:
      username: replicator
    rewind:
      username: postgres
  parameters:
    unix_socket_directories: /srv/$i
watchdog:
  mode: off
END
	chown -R 100:100 "$pg/srv/$i"
}

# gateway_settings I: the hosts share one host name, and Patroni asks Consul for half its ttl.
gateway_settings() {
	echo "Listen = $store_address"
	[ "$STORE" != paxos-consul ] || printf '%s\n' "NodeName = host$1" 'MinSessionTTL = 5s'
}

# start_stores I...
start_stores() {
	local i members=''
	for i in 1 2 3; do
		members+=,host$i=http://10.77.0.$i:2380
	done
	for i; do
		if [ "$STORE" = etcd ]; then
			background "$i" etcd --log-level warn --name "host$i" \
				--data-dir "$pg/srv/$i-etcd" \
				--initial-cluster "${members#,}" \
				--initial-advertise-peer-urls "http://10.77.0.$i:2380" \
				--listen-peer-urls "http://10.77.0.$i:2380" \
				--advertise-client-urls http://127.0.0.1:2379 \
				--listen-client-urls http://127.0.0.1:2379
		else
			gateway_settings "$i" >"$pg/srv/$i.conf"
			background "$i" "$STORE" "$pg/srv/$i.conf"
		fi
	done
}

# background I COMMAND...: it outlives this shell, and ends with its host.
background() {
	local i=$1
	shift
	(nsenter "--net=/run/netns/paxos-$i" "$@" \
		>>"$PAXOS_RUN/store-$i.log" 2>&1 </dev/null &)
}

# start_patroni I...: and so PostgreSQL.
start_patroni() {
	local i
	for i; do
		[ -e "$pg/srv/$i" ] || configure "$i"
		(as_postgres "$i" patroni "/srv/$i/patroni.yml" \
			>>"$PAXOS_RUN/patroni-$i.log" 2>&1 </dev/null &)
	done
}

# lose_power I...: nobody gets a goodbye, and nothing on these hosts runs any longer.
lose_power() {
	local i
	for i; do
		ip -n paxos-net link set "port$i" down
	done
	for i; do
		kill_all "$i"
	done
	"$cluster" kill "$@"
}
restore_power() {
	"$cluster" start "$@"
	start_stores "$@"
	start_patroni "$@"
}

# wait_for COMMAND...: ask rarely, because that costs as much as what is waited for.
wait_for() { until_true slowly "$@"; }
slowly() { "$@" || { nap 600 && return 1; }; }

# is_a ROLE I...: primary, replica or sync, by Patroni's own word; of any of these hosts.
is_a() {
	local i code
	for i in "${@:2}"; do
		# A host without power has no role, and asking it takes seconds.
		[ ! -e "$PAXOS_RUN/killed-$i" ] || continue
		# A subshell, because of SIGPIPE.
		! (
			exec 3<>"/dev/tcp/10.77.0.$i/8008" &&
				printf 'GET /%s HTTP/1.0\r\n\r\n' "$1" >&3 &&
				read -rt 5 _ code _ <&3 && [ "$code" = 200 ]
		) || return 0
	done
	return 1
}
# find ROLE: set $host to the one that is it.
find() {
	for host in 1 2 3; do
		! is_a "$1" $host || return 0
	done
	return 1
}

# form_cluster: host 1 becomes the primary, because the others come when it has begun.
form_cluster() {
	start_stores 1 2 3
	start_patroni 1
	until_true test -e "$pg/srv/1/data/PG_VERSION"
	start_patroni 2 3
	wait_for is_a primary 1
	wait_for is_a replica 2
	wait_for is_a replica 3
	wait_for is_a sync 2 3
}

# sql I STATEMENT: its answer, without ornaments.
sql() { as_postgres net psql -h "10.77.0.$1" -XAtqc "$2"; }
is_read_only() { [ "$(sql "$1" 'SELECT pg_is_in_recovery()')" = t ]; }

# --- A client that writes ---------------------------------------------------

rows=$pg/srv/rows	# those whose commits were acknowledged
# start_writer NETWORK FIRST: a client with that host's network inserts rows from FIRST on.
start_writer() {
	: >>"$rows"
	(as_postgres "$1" /paxos/selftests/agent/gateway/patroni/writer "$2" "$(
		)host=10.77.0.1,10.77.0.2,10.77.0.3 target_session_attrs=read-write $(
		)connect_timeout=3 keepalives_idle=2 keepalives_interval=1 $(
		)keepalives_count=3 tcp_user_timeout=5000" \
		>>"$rows" 2>>"$PAXOS_RUN/writer-$1.log" </dev/null &)
}
stop_writer() { pkill -f selftests/agent/gateway/patroni/writer; }

count() { wc -l <"$rows"; }
# more_than N: so many were acknowledged.
more_than() {
	local -a next
	mapfile -s "$1" -n 1 next <"$rows"
	[ ${#next[@]} -gt 0 ]
}
keeps_writing() { until_true more_than $(($(count) + 10)); }

# has_all_rows I: host I has each row that was acknowledged before.
has_all_rows() {
	sed -n '/^[0-9][0-9]*$/p' "$rows" >"$pg/srv/expected"
	[ -s "$pg/srv/expected" ] || return
	sql "$1" 'SELECT n FROM rows' >"$pg/srv/found" || return
	grep -vxFf "$pg/srv/found" "$pg/srv/expected" >"$pg/srv/lost" || return 0
	echo "host $1 lacks $(wc -l <"$pg/srv/lost") of $(wc -l <"$pg/srv/expected") rows:" \
		"$(head -n 5 "$pg/srv/lost" | paste -sd ' ')" >&2
	return 1
}
