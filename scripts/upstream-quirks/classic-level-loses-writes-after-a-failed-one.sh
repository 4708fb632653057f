#!/usr/bin/env bash
# After a write has failed halfway, classic-level accepts further synced writes, and loses some of them when the database is opened again.
# LevelDB appends them behind the torn record in its log, and skips what it cannot read there without an error. A limit on the size of
# files stands in for a disk that is full for a moment. So JournaledDatabase writes no batch after a failed one.
set -euo pipefail
version=3.0.0
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts "classic-level@$version"
cat > try.js <<'JS'
import { execFileSync } from 'node:child_process';
import { ClassicLevel } from 'classic-level';

const limitFiles = (bytes) => execFileSync('prlimit', [`--pid=${process.pid}`, `--fsize=${bytes}:`]);
const database = new ClassicLevel('data');
const put = (key, length) => database.put(key, 'v'.repeat(length), { sync: true }).then(() => 'written', (error) => error.code);

const results = [await put('before', 10)];
limitFiles(1_000);
results.push(await put('failing', 2_000));
limitFiles('unlimited');
results.push(await put('after', 10));
await database.close();
await database.open();
const keys = await database.keys().all();
await database.close();
console.log(`Three synced writes: ${results.join(', ')}. Keys after the next start: ${keys.join(', ')}.`);
const isAsDescribed = results.join() === 'written,LEVEL_IO_ERROR,written' && keys.join() === 'before';
console.log(isAsDescribed ? 'As described above.' : 'The behaviour has changed.');
process.exit(isAsDescribed ? 0 : 1);
JS
echo "classic-level $version, Node $(node --version)"
node try.js
