#!/usr/bin/env bash
# ovsdb-tool cluster-to-standalone, the way to save a database whose cluster has lost its quorum, applies every entry in the file of the
# member. Entries that the cluster had discarded are still in that file. So rows come back that no client was told were stored.
# Way out: run ovs-appctl ovsdb-server/compact on the member first, or take a file in which no index is there twice.
# Needs Debian 12, where apt-get can download the packages.
set -euo pipefail
version=3.1.0-2+deb12u1
folder=$(mktemp -d)
declare -A servers=()
stop() { { kill -9 "${servers[$1]}" && wait "${servers[$1]}"; } 2> /dev/null || true; }
trap 'for member in "${!servers[@]}"; do stop "$member"; done; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -q "openvswitch-switch=$version" "openvswitch-common=$version" libunbound8 libbpf1 libxdp1 libcap-ng0 libnuma1 \
  libevent-2.1-7 libnghttp2-14 > /dev/null 2>&1
for package in *.deb; do dpkg -x "$package" .; done
export LD_LIBRARY_PATH=$PWD/usr/lib/x86_64-linux-gnu:$PWD/lib/x86_64-linux-gnu PATH=$PWD/usr/bin:$PWD/usr/sbin:$PATH OVS_RUNDIR=$PWD
start() {
  ovsdb-server -vconsole:off --unixctl="$PWD/$1.ctl" --remote="punix:$PWD/$1.sock" "$1.db" &
  servers[$1]=$!
}
insert() {
  ovsdb-client --timeout=2 transact "unix:$PWD/$1.sock" '["Demo",{"op":"insert","table":"T","row":{"name":"'"$2"'"}}]' 2> /dev/null
}
has() { ovsdb-client --no-leader-only --timeout=2 dump "unix:$PWD/$1.sock" Demo T 2> /dev/null | grep -q "$2"; }
until_true() { for _ in {1..150}; do "$@" > /dev/null && return; sleep 0.2; done; echo "Timed out: $*"; exit 2; }

echo '{"name":"Demo","version":"1.0.0","tables":{"T":{"columns":{"name":{"type":"string"}},"isRoot":true}}}' > schema
ovsdb-tool create-cluster 1.db schema tcp:127.0.0.1:38771
for member in 2 3; do ovsdb-tool join-cluster "$member.db" Demo "tcp:127.0.0.1:3877$member" tcp:127.0.0.1:38771; done
for member in 1 2 3; do start "$member"; done
until_true insert 1 first
for member in 2 3; do until_true has "$member" first; done

# The leader is alone, so it cannot commit this entry.
for member in 2 3; do stop "$member"; done
if { insert 1 discarded | grep -q uuid; } 2> /dev/null; then echo 'The entry was committed.'; exit 2; fi
stop 1
# The others go on without it, and it takes over their log when it returns.
for member in 2 3; do start "$member"; done
until_true insert 2 second
start 1
until_true has 1 second

echo "ovsdb-server $version"
rows() { grep -o 'first\|second\|discarded' | sort -u | paste -sd ' '; }
served=$(ovsdb-client --no-leader-only dump "unix:$PWD/1.sock" Demo T | rows)
stop 1
ovsdb-tool cluster-to-standalone saved.db 1.db
saved=$(ovsdb-tool query saved.db '["Demo",{"op":"select","table":"T","where":[]}]' | rows)
echo "rows that the member served: $served"
echo "rows in the saved database:  $saved"
if [ "$served" != 'first second' ] || [ "$saved" != 'discarded first second' ]; then echo 'The behaviour has changed.'; exit 1; fi
echo 'As described above.'
