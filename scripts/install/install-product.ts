// Installs the packages, and builds what the command in its argument needs, such as `host`. Both happen under the set-up lock.
// A command that is built already runs even if the packages cannot be updated.
import { existsSync } from 'node:fs';
import { buildSite } from '../build/build-site.ts';
import { isBundleFresh } from '../build/check-bundle.mjs';
import { checkSite } from '../build/check-site.mjs';
import { refreshBuilds, type Builders } from '../build/refresh-builds.mjs';
import { runProgram } from '../programs/run-program.ts';
import { root } from '../root.mjs';
import { canLoad } from './can-load.ts';
import { hasInstallerFinished, installMissing } from './install.ts';
import { commandModules } from './product-packages.ts';
import { runWithSetUpLock } from './set-up-lock.ts';
import { isWritable } from './writable.mjs';

async function canRun() {
  if (!['dist/index.html', 'dist-node/whitewater.mjs'].every((path) => existsSync(root + path))) return false;
  // The command would be built from packages that may be incomplete, and that build would then count as fresh.
  const isBuildDue = isWritable() && !((await isBundleFresh()) && (await checkSite()) === 'fresh');
  if (isBuildDue && !hasInstallerFinished()) return false;
  return canLoad(commandModules);
}

/** Each build has a process of its own, because a build can keep its process from handling Ctrl-C for seconds. */
const builders: Builders = {
  async bundle() {
    const code = "await (await import('./scripts/build/node-bundle.ts')).buildBundle();";
    const { ok } = await runProgram(process.execPath, ['--input-type=module', '--eval', code], {
      stopSignal: 'SIGKILL',
    });
    if (!ok) exit('The command could not be built. See the output above.', 1);
  },
  async site() {
    const failure = await buildSite();
    if (failure !== undefined) exit(failure.message, 1);
  },
};

function exit(message: string, code: number) {
  console.error(message);
  process.exit(code);
}

await runWithSetUpLock(async () => {
  const missing = await installMissing('product');
  if (missing !== undefined) {
    if (!(await canRun())) exit(missing, 2);
    console.error(`${missing} Until then the command uses the packages that are there.`);
  }
  const problem = await refreshBuilds(process.argv[2], builders);
  if (problem !== undefined) exit(problem, 2);
});
