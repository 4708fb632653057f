#!/usr/bin/env bash
# nats-server 2.9.10 (Debian 12): a leader that returns after a failure keeps the messages that it could not replicate, and lacks the
# confirmed ones that the others have stored in their place. Its Raft log goes on above them, so the replicas differ for good: no error,
# and the same last sequence. It can lead again, and then serves them.
# Raft replaces such entries (§5.3). So the reader of its disks accepts an entry that does not follow the one before it, and compares the
# logs of all members. 2.10.27 replaces them.
set -euo pipefail
version=2.9.10-1+b3
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; wait; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download "nats-server=$version" > /dev/null 2>&1
dpkg -x nats-server_*.deb .
cat > try.mjs <<'JS'
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const program = './usr/sbin/nats-server';
const ports = { n1: 26401, n2: 26402, n3: 26403 };
const routes = Object.values(ports).map((port) => `nats://127.0.0.1:${port + 10}`);
const running = {};

function start(name) {
  const port = ports[name];
  writeFileSync(
    `${name}.conf`,
    `server_name: ${name}
listen: 127.0.0.1:${port}
jetstream { store_dir: ${name} }
cluster { name: C, listen: 127.0.0.1:${port + 10}, routes: [${routes}] }`,
  );
  running[name] = spawn(program, ['-c', `${name}.conf`], { stdio: 'ignore' });
}

async function kill(name) {
  const ended = new Promise((resolve) => running[name].once('exit', resolve));
  running[name].kill('SIGKILL');
  await ended;
}

/** Sends a request to a server, and returns the answer. Undefined: there was none within a second. */
async function ask(name, subject, text = '') {
  const socket = connect(ports[name], '127.0.0.1');
  let received = '';
  socket.on('data', (data) => (received += data)).on('error', () => {});
  socket.write(`CONNECT {"verbose":false}\r\nSUB answer 1\r\nPUB ${subject} answer ${text.length}\r\n${text}\r\n`);
  for (let left = 20; left > 0 && !/MSG answer 1 +\d+\r\n.*\r\n/.test(received); left -= 1) await sleep(50);
  socket.destroy();
  const answer = /MSG answer 1 +\d+\r\n(.*)\r\n/.exec(received)?.[1];
  return answer === undefined ? undefined : JSON.parse(answer);
}

async function until(action) {
  for (let left = 60; left > 0; left -= 1) {
    const result = await action();
    if (result !== undefined) return result;
    await sleep(500);
  }
  throw new Error('The servers do not answer.');
}

const publish = (name, text) => ask(name, 'log', text);
const leaderOf = (name) =>
  until(async () => {
    const leader = (await ask(name, '$JS.API.STREAM.INFO.LOG'))?.cluster?.leader;
    return running[leader]?.exitCode === null && running[leader].signalCode === null ? leader : undefined;
  });
const messagesOf = (name) => {
  const folder = `${name}/jetstream/$G/streams/LOG/msgs`;
  const blocks = readdirSync(folder).filter((file) => file.endsWith('.blk'));
  return blocks.flatMap((file) => readFileSync(`${folder}/${file}`, 'latin1').match(/(?:old|lost|new)-\d/g) ?? []);
};

try {
  for (const name in ports) start(name);
  const stream = JSON.stringify({ name: 'LOG', subjects: ['log'], num_replicas: 3, storage: 'file' });
  await until(async () => {
    const answer = await ask('n1', '$JS.API.STREAM.CREATE.LOG', stream);
    return answer?.error === undefined ? answer : undefined;
  });
  const first = await leaderOf('n1');
  const others = Object.keys(ports).filter((name) => name !== first);
  await publish(first, 'old-1');
  for (const name of others) await kill(name);
  const unconfirmed = [await publish(first, 'lost-1'), await publish(first, 'lost-2')];
  await kill(first);
  for (const name of others) start(name);
  const second = await leaderOf(others[0]);
  const confirmed = [];
  for (const text of ['new-1', 'new-2', 'new-3', 'new-4']) confirmed.push(await publish(second, text));
  start(first);
  await sleep(8000);
  await publish(second, 'new-5');
  await sleep(1000);
  console.log('confirmed: lost', unconfirmed.map(Boolean), 'new', confirmed.map(Boolean));
  const [kept, right] = [messagesOf(first), messagesOf(second)];
  console.log(`old leader ${first}:`, kept.join(' '));
  console.log(`new leader ${second}:`, right.join(' '));
  const isAsDescribed =
    !unconfirmed.some(Boolean) && confirmed.every(Boolean) &&
    kept.includes('lost-1') && !kept.includes('new-1') && right.includes('new-1') && !right.includes('lost-1');
  console.log(isAsDescribed ? 'As described above.' : 'The behaviour has changed.');
  process.exitCode = isAsDescribed ? 0 : 1;
} finally {
  for (const name in running) running[name].kill('SIGKILL');
}
JS
echo "$(./usr/sbin/nats-server --version), Node $(node --version)"
node try.mjs
