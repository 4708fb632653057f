#!/usr/bin/env bash
# A chained batch of classic-level keeps its copy of all values after write() and close(), until its object is garbage collected.
# V8 does not count that memory as external, so it does not collect sooner. A batch that is given as an array is freed at once.
# So the journal passes snapshots as arrays, and builds its chained batches only at the moment when it writes them.
set -euo pipefail
version=3.0.0
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts "classic-level@$version"
cat > try.js <<'JS'
import { ClassicLevel } from 'classic-level';

const value = Buffer.alloc(1_048_576, 1);

async function measure(name, write) {
  const database = new ClassicLevel(name, { valueEncoding: 'view' });
  await database.open();
  gc();
  const before = process.memoryUsage();
  for (let count = 0; count < 150; count++) await write(database);
  const after = process.memoryUsage();
  await database.close();
  const [rss, external] = ['rss', 'external'].map((kind) => Math.round((after[kind] - before[kind]) / value.length));
  console.log(`150 ${name} batches of 1 MiB: resident memory +${rss} MiB, of which V8 knows ${external} MiB`);
  return { rss, external };
}

const array = await measure('array', (database) => database.batch([{ type: 'put', key: 'key', value }]));
const chained = await measure('chained', async (database) => {
  const batch = database.batch().put('key', value);
  await batch.write();
  await batch.close();
});
const isAsDescribed = array.rss < 60 && chained.rss > 100 && chained.external < 5;
console.log(isAsDescribed ? 'As described above.' : 'The behaviour has changed.');
process.exit(isAsDescribed ? 0 : 1);
JS
echo "classic-level $version, Node $(node --version)"
node --expose-gc try.js
