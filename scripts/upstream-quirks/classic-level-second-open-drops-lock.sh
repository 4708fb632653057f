#!/usr/bin/env bash
# A process that opens its own open classic-level database again is refused, and loses its lock by that. Other processes can then open
# the database while it is in use. LevelDB closes the second descriptor of the file LOCK, and POSIX ends all locks of the process on that file.
# So NodeDisk refuses a folder that this process has open before LevelDB sees it.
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

const tryToOpen = () => new ClassicLevel('data').open().then(() => 'opened', (error) => error.cause.code);
const tryInOtherProcess = () => execFileSync(process.execPath, ['try.js', 'other'], { encoding: 'utf8' }).trim();

if (process.argv[2] === 'other') console.log(await tryToOpen());
else {
  const database = new ClassicLevel('data');
  await database.open();
  const results = [tryInOtherProcess(), await tryToOpen(), tryInOtherProcess()];
  console.log(`Another process: ${results[0]}. This process again: ${results[1]}. Another process after that: ${results[2]}.`);
  await database.close();
  const isAsDescribed = results.join() === 'LEVEL_LOCKED,LEVEL_LOCKED,opened';
  console.log(isAsDescribed ? 'As described above.' : 'The behaviour has changed.');
  process.exit(isAsDescribed ? 0 : 1);
}
JS
echo "classic-level $version, Node $(node --version)"
node try.js
