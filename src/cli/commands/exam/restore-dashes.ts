import type { Command, Option } from 'commander';
import { chooseProgram } from '../../../exam/node/disk-program.ts';

/**
 * Puts back the `--` that PowerShell removes from `test -- python3 -u raft.py`. It does so only where no other reading is valid:
 * the program is a command, an option with one hyphen follows it, and none of ours does. `-only`, as Go spells options, counts as ours
 * and stays an error. `-o` and `--output` do not count as ours, because many programs have them.
 */
export function restoreDashes(test: Command, args: readonly string[]): readonly string[] {
  const findOption = (word = ''): Option | undefined =>
    test.options.find(({ long, short }) => long === word.split('=')[0] || short === word);
  let at = 0;
  for (let option = findOption(args[0]); option !== undefined; option = findOption(args[at])) {
    at += option.required && [option.long, option.short].includes(args[at]) ? 2 : 1;
  }
  const [first = '-', ...rest] = args.slice(at);
  const isOurs = (word: string): boolean =>
    ['--', '-h', '--help', '-V', '--version'].includes(word) ||
    ![undefined, '--output'].includes(findOption(word)?.long);
  const hasOurs = rest.some((word) => isOurs(word) || (/^-\w/.test(word) && isOurs(`-${word}`)));
  if (first.startsWith('-') || hasOurs || !rest.some((word) => /^-[a-z]/i.test(word))) return args;
  const { launch } = chooseProgram([first], false);
  return 'script' in launch || 'lab' in launch ? args : [...args.slice(0, at), '--', first, ...rest];
}
