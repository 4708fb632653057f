import { shown } from '../../../core/base/text.ts';
import type { Check } from '../../../exam/core/checks.ts';
import { splitList } from '../../terminal/shell-words.ts';

interface ChoiceFlags {
  readonly only?: string;
  readonly maelstrom?: true;
  readonly restarts?: true;
}

/** `--only` names a check by its id or by its stage. */
export function isNamed({ id, stage }: Check, name: string): boolean {
  return name === id || name === stage;
}

/**
 * The checks that the options choose. Maelstrom's nodes need no disk, so their crashes stage needs `--restarts`.
 * Naming that stage without the option is an error, because the exam could otherwise pass without examining it.
 */
export function chooseChecks(
  checks: readonly Check[],
  flags: ChoiceFlags,
): readonly Check[] | { readonly error: string } {
  const canCrash = flags.maelstrom !== true || flags.restarts === true;
  const available = checks.filter(({ stage }) => canCrash || stage !== 'crashes');
  if (flags.only === undefined) return available;
  const names = splitList(flags.only);
  const missing = names.find((name) => !available.some((check) => isNamed(check, name)));
  if (missing === undefined) return available.filter((check) => names.some((name) => isNamed(check, name)));
  return {
    error: checks.some((check) => isNamed(check, missing))
      ? `--only ${missing} needs --restarts, because the exam restarts Maelstrom nodes only with that option.`
      : `There is no stage or scenario ${shown(missing)}. --list prints their names.`,
  };
}
