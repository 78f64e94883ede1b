# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# How the servers are set up, in the guest and outside. Sourced.

# member DIRECTORY I NETWORK PORT CONSUL...: run server I, whose peers are NETWORK.1 to NETWORK.3.
# raft_multiplier 1 is Consul's setting for production. The long probe_interval keeps gossip from
# declaring a member dead on a busy emulator.
member() {
	cat >"$1.hcl" <<-END
		server = true
		bootstrap_expect = 3
		node_name = "host$2"
		data_dir = "$1"
		bind_addr = "$3.$2"
		retry_join = ["$3.1", "$3.2", "$3.3"]
		retry_interval = "1s"
		ports { http = $4, dns = $(($4 + 100)), serf_wan = -1 }
		disable_update_check = true
		log_level = "warn"
		performance { raft_multiplier = 1 }
		limits { http_max_conns_per_client = 16384 }
		gossip_lan { probe_interval = "5s", probe_timeout = "3s" }
	END
	exec "${@:5}" agent -config-file "$1.hcl"
}

# gateway_settings I PORT DIRECTORY: that has no service files, whereas the host's may.
gateway_settings() {
	printf '%s\n' "NodeName = host$1" "Listen = 127.0.0.1:$2" \
		"DNSListen = 127.0.0.1:$(($2 + 100))" "ServiceDirectory = $3"
}

# get PORT PATH [WRAPPER...]
get() { "${@:3}" busybox wget -q -Y off -O - "http://127.0.0.1:$1/v1/$2"; }

# serves PORT [WRAPPER...]: this server knows three healthy nodes.
serves() { get "$1" health/state/passing "${@:2}" | grep -qE '(serfHealth.*){3}'; }

# voting PORT [WRAPPER...]: Consul lets a server that joins late vote only after a while.
voting() { get "$1" operator/raft/configuration "${@:2}" | grep -qE '("Voter":true.*){3}'; }
