import { describeAction } from '../../timeline/describe-action.ts';
import { describeDifferentSettings } from '../../timeline/describe-settings.ts';
import { checkRun } from '../../timeline/run-file.ts';
import type { Run } from '../../timeline/run.ts';
import { capitalize, pluralize, secondsOf } from '../../timeline/words.ts';
import { isSameData } from '../../timeline/world.ts';

export const MAX_NAME_LENGTH = 160;
/** The most characters of a name before, and of what is added to tell it from another. A number still fits after both. */
const MAX_STEM_LENGTH = 80;
const MAX_DIFFERENCE_LENGTH = 64;
const MAX_NAMED_ACTIONS = 2;

/** Names a run by what a person did in it. */
export function nameRun({ seed, config, actions }: Run): string {
  const named = actions.filter(isOwn).map(({ action }) => describeAction(action));
  if (named.length === 0) return `${pluralize(config.nodes, 'node')}, seed ${seed}`;
  const text = named.slice(0, MAX_NAMED_ACTIONS).join(', ');
  return capitalize(named.length > MAX_NAMED_ACTIONS ? `${text}, …` : text).replace(/^c\d+ requests: /i, '');
}

/** Not done by a person: a reload of the page, and failures of the machine. */
const machineActions: ReadonlySet<string> = new Set(['power-failure', 'power-return', 'crash']);

/** True if a person has done something in the run, so that its seed alone does not give it again. */
export function hasOwnActions({ actions }: Run): boolean {
  return actions.some(isOwn);
}

function isOwn({ action }: Run['actions'][number]): boolean {
  return !machineActions.has(action.type);
}

interface NamedRun {
  readonly name: string;
  readonly run: Run;
}

/** Returns a name that none of the others has: the wanted one, or that with what is different in this run. */
export function makeNameUnique({ name, run }: NamedRun, others: readonly NamedRun[]): string {
  const isFree = (text: string): boolean => others.every((other) => other.name !== text);
  const wanted = shorten(name, MAX_NAME_LENGTH);
  if (isFree(wanted)) return wanted;
  const stem = shorten(name, MAX_STEM_LENGTH);
  const namesakes = others.filter((other) => other.name === wanted || other.name.startsWith(`${stem} (`));
  const names = namesakes
    // A saved run is checked only when it is used.
    .filter((other) => !('error' in checkRun(other.run)))
    .flatMap((other) => describeDifferences(run, other.run))
    .map((difference) => `${stem} (${shorten(difference, MAX_DIFFERENCE_LENGTH)})`);
  const numbered = Array.from({ length: others.length + 1 }, (_, place) => `${stem} (${place + 2})`);
  return [...names, ...numbered].find(isFree) ?? wanted;
}

/** What a run has and another lacks: its settings, and then its first other action. */
function describeDifferences(run: Run, other: Run): readonly string[] {
  const settings = describeDifferentSettings(run, other).map(([own]) => own);
  const [own, others] = [run.actions.filter(isOwn), other.actions.filter(isOwn)];
  const place = own.findIndex(({ action }, at) => !isSameData(action, others[at]?.action));
  const different = own[place];
  if (different !== undefined) return [...settings, describeAction(different.action)];
  const moved = own.find(({ atUs }, at) => atUs !== others[at]?.atUs);
  return moved === undefined
    ? settings
    : [...settings, `${describeAction(moved.action)} at ${secondsOf(moved.atUs)} s`];
}

function shorten(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length - 1)}…` : text;
}
