import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { bundleFile } from '../../.ci/node-bundle.mjs';

it('the bundled decoder keeps the byte order mark of a long text, without the native module of msgpackr', async () => {
  const { code } = await bundleFile('src/adapter/transport/frame.ts');
  const input = `${code}\nconsole.log(JSON.stringify(packr.unpack(packr.pack('\\ufeff'.padEnd(100)))));`;
  const env = { MSGPACKR_NATIVE_ACCELERATION_DISABLED: 'true' };
  const output = execFileSync(process.execPath, ['--input-type=module'], { input, env, cwd: tmpdir() });
  expect(JSON.parse(String(output))).toBe('\ufeff'.padEnd(100));
});
