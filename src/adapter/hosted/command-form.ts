import { relative, sep } from 'node:path';

/** Whether scripts/machine.mjs has started this process. The machine may then have no command `whitewater`. */
export function isNpmRun(): boolean {
  return process.env['SPELL_WHITEWATER_AS'] === 'npm run';
}

/** Spells a command for a hint, so that it runs in the terminal that started this process. `args` are quoted already. */
export function spellCommand(verb: 'join' | 'leave' | 'member', ...args: readonly string[]): string {
  if (!isNpmRun()) return ['whitewater', verb, ...args].join(' ');
  if (verb === 'member') {
    const program = relative('.', process.argv[1] ?? '').replaceAll(sep, '/');
    return [`node "${program}"`, verb, ...args].join(' ');
  }
  // PowerShell removes a bare --.
  return ['npm run', verb, ...(args.some((word) => word.startsWith('--')) ? ['"--"'] : []), ...args].join(' ');
}
