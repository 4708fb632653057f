#!/usr/bin/env bash
# raft_recover of canonical/raft, which LXD and Incus use after the loss of a quorum, ends the log with a new list of members. That entry
# has term 1, whatever the term of the entry before it is. By the rule of elections the recovered log is then older than that of any
# member that was left behind, although it is the newest.
# Way out: replace the data of all other members by a copy, as dqlite.h says. Do not compare recovered logs by the term of the last entry.
# Needs gcc and Debian 12, where apt-get can download the packages.
set -euo pipefail
version=0.15.0-1
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -q "libraft2=$version" "libraft-dev=$version" libuv1 libuv1-dev liblz4-1 > /dev/null 2>&1
for package in *.deb; do dpkg -x "$package" .; done
cat > try.c <<'C'
#include <raft.h>
#include <raft/uv.h>
#include <stdio.h>
#include <stdlib.h>
#include <uv.h>

static const char *addresses[] = {"127.0.0.1:38761", "127.0.0.1:38762"};
static const char *folders[] = {"one", "two"};
static struct raft servers[2];
static struct raft_uv_transport transports[2];
static struct raft_io ios[2];
static struct raft_fsm machine;
static uv_loop_t loop;
static uv_timer_t timer;
static struct raft_apply request;

static int apply(struct raft_fsm *fsm, const struct raft_buffer *entry, void **result) {
  *result = NULL;
  return 0;
}
static void closed(struct raft *server) {
  raft_uv_close(server->io);
  raft_uv_tcp_close(server->io == &ios[0] ? &transports[0] : &transports[1]);
}
static void applied(struct raft_apply *done, int status, void *result) {
  uv_timer_stop(&timer);
  uv_close((uv_handle_t *)&timer, NULL);
  for (int i = 0; i < 2; i++) raft_close(&servers[i], closed);
}
static void write_once(uv_timer_t *unused) {
  static int is_sent;
  for (int i = 0; i < 2 && !is_sent; i++) {
    if (raft_state(&servers[i]) != RAFT_LEADER) continue;
    struct raft_buffer entry = {raft_calloc(1, 8), 8};
    is_sent = raft_apply(&servers[i], &request, &entry, 1, applied) == 0;
  }
}
static void init(int i) {
  if (raft_uv_tcp_init(&transports[i], &loop) || raft_uv_init(&ios[i], &loop, folders[i], &transports[i]) ||
      raft_init(&servers[i], &ios[i], &machine, i + 1, addresses[i]))
    exit(2);
}
int main(int count, char **arguments) {
  struct raft_configuration members;
  machine.version = 1;
  machine.apply = apply;
  uv_loop_init(&loop);
  raft_configuration_init(&members);
  raft_configuration_add(&members, 1, addresses[0], RAFT_VOTER);
  if (count > 1) {
    init(0);
    return raft_recover(&servers[0], &members);
  }
  raft_configuration_add(&members, 2, addresses[1], RAFT_VOTER);
  for (int i = 0; i < 2; i++) {
    init(i);
    if (raft_bootstrap(&servers[i], &members) || raft_start(&servers[i])) exit(2);
  }
  uv_timer_init(&loop, &timer);
  uv_timer_start(&timer, write_once, 100, 100);
  return uv_run(&loop, UV_RUN_DEFAULT);
}
C
libraries=usr/lib/x86_64-linux-gnu
gcc -o try try.c -Iusr/include -L"$libraries" -l:libraft.so.2 -l:libuv.so.1
export LD_LIBRARY_PATH=$PWD/$libraries
mkdir one two
./try
./try recover
echo "libraft $version"
terms=()
for segment in one/0*; do
  terms+=("$(od -An -t u8 -j 24 -N 8 "$segment" | tr -d ' ')")
  echo "entry $((10#${segment#*-})): term ${terms[-1]}"
done
if [ "${terms[-2]}" = 1 ] || [ "${terms[-1]}" != 1 ]; then echo 'The behaviour has changed.'; exit 1; fi
echo 'As described above.'
