// Installs the packages that the command is built from. A command that is built already runs even if they cannot be updated.
import { existsSync } from 'node:fs';
import { checkSite } from '../build/check-site.mjs';
import { isBundleFresh } from '../build/node-bundle.mjs';
import { root } from '../root.mjs';
import { canLoad } from './can-load.mjs';
import { hasInstallerFinished, installMissing } from './install.mjs';
import { commandModules } from './product-packages.mjs';
import { runWithSetUpLock } from './set-up-lock.mjs';
import { isWritable } from './writable.mjs';

async function canRun() {
  if (!['dist/index.html', 'dist-node/whitewater.mjs'].every((path) => existsSync(root + path))) return false;
  // The command would build itself from packages that may be incomplete, and that build would then count as fresh.
  const isBuildDue = isWritable() && !((await isBundleFresh()) && (await checkSite()) === 'fresh');
  if (isBuildDue && !hasInstallerFinished()) return false;
  return canLoad(commandModules);
}

await runWithSetUpLock(async () => {
  const problem = await installMissing('product');
  if (problem === undefined) return;
  const isUsable = await canRun();
  console.error(isUsable ? `${problem} Until then the command uses the packages that are there.` : problem);
  if (!isUsable) process.exit(2);
});
