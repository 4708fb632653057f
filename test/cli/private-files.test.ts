import { chmod, mkdir, mkdtemp, readdir, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { restrictDataFolder, restrictToUser } from '../../src/adapter/server/system/permissions.ts';
import { writeOutput } from '../../src/cli/files/output-files.ts';
import { makeFolder } from '../../src/adapter/server/system/durable-writes.ts';
import { isPosix } from '../support/platform.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-private-'));
});
afterEach(() => rm(folder, { recursive: true }));

const modeOf = async (...path: readonly string[]): Promise<string> =>
  ((await stat(join(folder, ...path))).mode & 0o7777).toString(8);

/** Creates a file or a folder with that mode, whatever the umask is. */
async function create(path: string, mode: number, isFolder = path.endsWith('/')): Promise<void> {
  const full = join(folder, path);
  await (isFolder ? mkdir(full) : writeFile(full, 'text'));
  await chmod(full, mode);
}

describe.runIf(isPosix)('Files that only the user can read', () => {
  it('are new folders with their parents, and files that existed with wider permissions', async () => {
    await makeFolder(join(folder, 'a/b'));
    expect([await modeOf('a'), await modeOf('a/b')]).toEqual(['700', '700']);
    // Several nodes may start at once.
    await Promise.all(['n1', 'n2', 'n3'].map(() => makeFolder(join(folder, 'state/tokens'))));
    expect([await modeOf('state'), await modeOf('state/tokens')]).toEqual(['700', '700']);
    await create('old', 0o666);
    for (const name of ['old', 'new']) {
      writeOutput({ path: join(folder, name), inputs: [] }, ['one', 'two']);
      expect(await modeOf(name)).toBe('600');
    }
  });

  it('are all files of a folder of earlier versions, but not the targets of links', async () => {
    await create('n1/', 0o755);
    await create('n1/disk/', 0o775);
    await create('n1/disk/000003.log', 0o664);
    await create('n1/read-only', 0o444);
    await create('elsewhere', 0o644);
    await symlink(join(folder, 'elsewhere'), join(folder, 'n1/link'));
    await restrictToUser(join(folder, 'n1'));
    const modes = await Promise.all(
      ['n1', 'n1/disk', 'n1/disk/000003.log', 'n1/read-only', 'elsewhere'].map((one) => modeOf(one)),
    );
    expect(modes).toEqual(['700', '700', '600', '400', '644']);
    await restrictToUser(join(folder, 'missing'));
  });

  it('are the nodes in any folder, and the folder itself if it has nothing else', async () => {
    await create('n1/', 0o755);
    await create('cluster.yml', 0o600);
    await chmod(folder, 0o755);
    await restrictDataFolder(folder, []);
    expect([await modeOf(), await modeOf('n1')]).toEqual(['755', '700']);
    await restrictDataFolder(folder, ['cluster.yml']);
    expect(await modeOf()).toBe('700');
  });

  it('are not folders such as /tmp, even if they are empty', async () => {
    await create('shared/', 0o1777);
    await restrictDataFolder(join(folder, 'shared'), []);
    expect(await modeOf('shared')).toBe('1777');
    expect(await readdir(join(folder, 'shared'))).toEqual([]);
  });
});
