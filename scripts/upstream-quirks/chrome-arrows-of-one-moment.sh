#!/usr/bin/env bash
# Chrome's trace engine finds the slice of an arrow by its time alone. If a thread has several slices at one moment, as when a
# server sends a message to each of its peers, all arrows start at the first slice. Its Performance panel then shows, for
# example, that the message to B arrived at C. Traces of Chrome itself are not affected if their times differ.
# Way out: give each slice a time of its own. A nanosecond (0.001) is enough.
set -euo pipefail
version=0.0.71
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts "@paulirish/trace_engine@$version"
cat > try.js <<'JS'
import { TraceModel } from '@paulirish/trace_engine';

const slice = (name, tid, ts) => ({ ph: 'X', name, cat: 'message', pid: 1, tid, ts, dur: 0 });
const arrow = (ph, id, tid, ts) => ({ ph, id, name: 'message', cat: 'message', pid: 1, tid, ts, ...(ph === 'f' && { bp: 'e' }) });

/** Thread 1 sends a message to thread 2 and one to thread 3. Returns which slices the engine connects. */
async function connected(toB, toC) {
  const model = TraceModel.Model.createWithAllHandlers();
  await model.parse([
    slice('send to B', 1, toB), arrow('s', 1, 1, toB),
    slice('send to C', 1, toC), arrow('s', 2, 1, toC),
    slice('B receives', 2, 200), arrow('f', 1, 2, 200),
    slice('C receives', 3, 300), arrow('f', 2, 3, 300),
  ]);
  return model.parsedTrace().data.Flows.flows.map((flow) => flow.map(({ name }) => name).join(' -> ')).join(', ');
}

const [same, apart] = [await connected(100, 100), await connected(100, 100.001)];
console.log(`both at 100 us:         ${same}`);
console.log(`at 100 and 100.001 us:  ${apart}`);
const isAsDescribed =
  same === 'send to B -> B receives, send to B -> C receives' &&
  apart === 'send to B -> B receives, send to C -> C receives';
console.log(isAsDescribed ? 'As described above.' : 'The behaviour has changed.');
process.exit(isAsDescribed ? 0 : 1);
JS
echo "@paulirish/trace_engine $version, Node $(node --version)"
node try.js
