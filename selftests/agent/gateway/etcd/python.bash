# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Debian's python3-etcd3.

python3_etcd3_does_what_its_users_do() {
	serve 2 python
	/usr/bin/python3 selftests/agent/gateway/etcd/client.py 20005
}
check python3_etcd3_does_what_its_users_do
