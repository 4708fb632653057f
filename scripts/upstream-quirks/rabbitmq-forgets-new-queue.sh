#!/usr/bin/env bash
# RabbitMQ 4.2.5: a quorum queue that is declared right before the server is killed is empty after the next start, although its messages
# were confirmed. They are still in the write-ahead log. But the table that finds the log of a queue, names.dets, is saved later, so the
# server begins a new log and says "configured member of queue … was not found on this node".
# `whitewater open` compares both, and warns of such a start.
set -euo pipefail
version=4.2.5
client=2.4.4
folder=$(mktemp -d)
export HOME="$folder/home" ERL_EPMD_PORT=26899 ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_RELAXED_COMMAND_CHECK=1
export RABBITMQ_NODENAME=finding@localhost RABBITMQ_NODE_PORT=26701 RABBITMQ_DIST_PORT=26711
export RABBITMQ_MNESIA_BASE="$folder/data" RABBITMQ_LOG_BASE="$folder/log" RABBITMQ_CONFIG_FILE="$folder/rabbitmq"
export RABBITMQ_ENABLED_PLUGINS_FILE="$folder/plugins" RABBITMQ_PID_FILE="$folder/pid"
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="-kernel inet_dist_use_interface {127,0,0,1}"
export RABBITMQ_CTL_ERL_ARGS="-kernel inet_dist_use_interface {127,0,0,1}"
trap 'kill -9 "$(cat "$folder/pid")" 2> /dev/null || true; epmd -kill > /dev/null 2>&1 || true; rm -rf "$folder"' EXIT
cd "$folder"
mkdir home
echo '[].' > plugins
echo 'listeners.tcp.1 = 127.0.0.1:26701' > rabbitmq.conf
micromamba create -y -q -p "$folder/env" -c conda-forge "rabbitmq-server=$version" > /dev/null
export PATH="$folder/env/bin:$PATH"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts "amqplib@$client"
cat > try.js <<'JS'
import { readFileSync } from 'node:fs';
import amqp from 'amqplib';

const connection = await amqp.connect('amqp://127.0.0.1:26701');
const channel = await connection.createConfirmChannel();
connection.on('error', () => {});
channel.on('error', () => {});
const queue = { durable: true, arguments: { 'x-queue-type': 'quorum' } };
if (process.argv[2] === 'write') {
  await channel.assertQueue('new', queue);
  for (let left = 5; left > 0; left -= 1) channel.sendToQueue('new', Buffer.from('text'), { persistent: true });
  await channel.waitForConfirms();
  process.kill(Number(readFileSync('pid', 'utf8')), 'SIGKILL');
  console.log('5 messages are confirmed, and the server is killed.');
  process.exit();
}
const { messageCount } = await channel.assertQueue('new', queue);
console.log(`After the next start, the queue has ${messageCount} messages.`);
console.log(messageCount === 0 ? 'As described above.' : 'The behaviour has changed.');
process.exit(messageCount === 0 ? 0 : 1);
JS
start() {
  rabbitmq-server > out 2>&1 &
  for _ in $(seq 120); do
    if grep -q 'completed with' out; then return; fi
    sleep 1
  done
  echo 'RabbitMQ does not start.' && exit 1
}
echo "RabbitMQ $version, Node $(node --version)"
start
node try.js write
sleep 2
start
node try.js
