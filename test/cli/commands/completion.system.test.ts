import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runInProcess } from '../run-in-process.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-completion-'));
});
afterAll(() => rm(folder, { recursive: true }));

/** Lines that complete a command whose last word is incomplete, and print what the shell offers. `SCRIPT` is the path of our script. */
const programs = {
  bash: (words: readonly string[]) =>
    `source SCRIPT; COMP_WORDS=(${words.join(' ')} ''); COMP_CWORD=${words.length - 1}; _whitewater; printf '%s\\n' "\${COMPREPLY[@]}"`,
  // Stands in for the function that shows the list, because that needs a terminal.
  zsh: (words: readonly string[]) =>
    `compdef() { }; _describe() { print -l -- \${(M)found:#$words[CURRENT]*} }; source SCRIPT; words=(${words.join(' ')}); CURRENT=${words.length}; _whitewater`,
  fish: (words: readonly string[]) => `source SCRIPT; complete -C "${words.join(' ')}"`,
} as const;

describe.each(['bash', 'zsh', 'fish'] as const)('In %s', (shell) => {
  it.skipIf(spawnSync(shell, ['-c', 'true']).status !== 0)(
    'Tab completes commands, options and their values',
    async () => {
      const script = join(folder, shell);
      await writeFile(script, (await runInProcess(['completion', shell])).out);
      const complete = (...words: readonly string[]): readonly string[] => {
        const args = [...(shell === 'zsh' ? ['-f'] : []), '-c', programs[shell](words).replace('SCRIPT', script)];
        const lines = execFileSync(shell, args, { encoding: 'utf8' }).split('\n');
        // zsh and fish add the description.
        return lines.map((line) => line.split(/[:\t]/)[0] ?? '').filter((word) => word !== '');
      };
      expect(complete('whitewater', 'cl')).toEqual(['cluster']);
      expect(complete('whitewater', 'insp')).toEqual(['inspect']);
      expect(complete('whitewater', 'exam', '--outp')).toEqual(['--output']);
      expect(complete('whitewater', 'member', 'a')).toEqual(['add']);
      expect(complete('whitewater', 'cluster', '--nod')).toEqual(['--nodes']);
      expect(complete('whitewater', 'get', 'key', '--via', 'le')).toEqual(['lease']);
      expect(complete('whitewater', 'help', 'sna')).toEqual([]);
    },
  );
});
