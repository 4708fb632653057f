#!/usr/bin/env bash
# Node.js accepts only one waiting connection in each turn of its event loop.
# If busy clients make each turn take 25 ms, a server then accepts 40 connections a second, and a health check waits behind the others.
# So a node holds the requests of its clients for a moment while connections pile up (RequestScheduler).
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cat > try.js <<'JS'
const { execFileSync } = require('node:child_process');
const { createServer } = require('node:net');

let accepted = 0;
const server = createServer(() => {
  accepted += 1;
  if (accepted > 1) return;
  setImmediate(() => {
    console.log(`Node.js ${process.version}, libuv ${process.versions.uv}: the first turn accepts ${accepted} of 50 connections`);
    process.exit(accepted === 1 ? 0 : 1);
  });
});
server.listen(0, '127.0.0.1', () => {
  // The server is blocked until all of them wait.
  const connect = `for (let at = 0; at < 50; at++) net.connect(${server.address().port}, '127.0.0.1', function () { this.unref(); })`;
  execFileSync(process.execPath, ['-e', connect]);
});
JS
if node try.js; then
  echo 'As described above.'
else
  echo 'The behaviour has changed.'
  exit 1
fi
