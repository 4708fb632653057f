import { execFileSync } from 'node:child_process';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../../scripts/root.mjs';

it('Tests and the programs that they start have their home inside the checkout', () => {
  const ofChild = execFileSync(process.execPath, ['--print', 'os.homedir()'], { encoding: 'utf8' });
  const named = ['APPDATA', 'LOCALAPPDATA', 'XDG_STATE_HOME', 'XDG_CACHE_HOME'].map((name) => process.env[name]);
  for (const path of [homedir(), ofChild, ...named]) expect(path).toContain(join(root, 'node_modules'));
});
