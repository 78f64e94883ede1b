# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# How ZooKeeper is started, in the guest and outside. Sourced.

# member DIRECTORY I NETWORK PORT JAVA...: run member I, whose peers are NETWORK.1 to NETWORK.3.
# As in Debian's service, no option tunes the JVM. The long initLimit and syncLimit keep the
# leader in place on a busy emulator. All clients come from one address.
member() {
	mkdir "$1"
	echo "$2" >"$1/myid"
	printf '%s\n' tickTime=2000 initLimit=60 syncLimit=30 forceSync=yes "dataDir=$1" \
		"clientPort=$4" clientPortAddress=127.0.0.1 admin.enableServer=false maxClientCnxns=0 \
		"server.1=$3.1:2888:3888" "server.2=$3.2:2888:3888" "server.3=$3.3:2888:3888" \
		>"$1.cfg"
	exec "${@:5}" -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \
		-cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar \
		org.apache.zookeeper.server.quorum.QuorumPeerMain "$1.cfg"
}
