import { execFileSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { posix, win32 } from 'node:path';
import { expect, it } from 'vitest';
import { bundleFile, sourcesAmong } from '../../scripts/build/node-bundle.ts';

it('the bundled decoder keeps the byte order mark of a long text, without the native module of msgpackr', async () => {
  const { code } = await bundleFile('src/adapter/server/peers/frame.ts');
  const input = `${code}\nconsole.log(JSON.stringify(packr.unpack(packr.pack('\\ufeff'.padEnd(100)))));`;
  const env = { MSGPACKR_NATIVE_ACCELERATION_DISABLED: 'true' };
  const output = execFileSync(process.execPath, ['--input-type=module'], { input, env });
  expect(JSON.parse(String(output))).toBe('\ufeff'.padEnd(100));
});

it('the bundle does not load the native module of msgpackr, even if a program defines __dirname', async () => {
  const { code } = await bundleFile('node_modules/msgpackr/node-index.js');
  const folder = JSON.stringify(realpathSync('node_modules/msgpackr-extract'));
  const input = `globalThis.__dirname = ${folder};\n${code}\nconsole.log(isNativeAccelerationEnabled);`;
  expect(String(execFileSync(process.execPath, ['--input-type=module'], { input, env: {} }))).toBe('false\n');
});

it('the list of sources has the files of the project, also with the paths of Windows', () => {
  const ids = ['/projects/app/src/cli/main.ts', '/projects/app/node_modules/ws/index.js', '/projects/other.js'];
  expect(sourcesAmong([...ids, '\0runtime'], '/projects/app/', posix)).toEqual(['src/cli/main.ts']);
  const onWindows = [...ids.map((id) => `C:${id}`), 'D:/projects/app/other.js'];
  expect(sourcesAmong(onWindows, 'C:\\projects\\app\\', win32)).toEqual(['src/cli/main.ts']);
});
