import { nameAction } from '../../../core/timeline/describe/name-action.ts';
import { describeDifferentSettings } from '../../../core/timeline/describe/describe-settings.ts';
import { checkRun } from '../../../core/run-input/run-file.ts';
import type { Run } from '../../../core/run/run.ts';
import { isSameData } from '../../../core/run/world.ts';
import { capitalize, pluralize, secondsOf, startOf } from '../../../core/base/text.ts';
import { isByMachine } from '../../../core/run/action.ts';

export const MAX_NAME_LENGTH = 160;
/** The most characters of a name before, and of what is added to tell it from another. A number still fits after both. */
const MAX_STEM_LENGTH = 80;
const MAX_DIFFERENCE_LENGTH = 64;
const MAX_NAMED_ACTIONS = 2;
/** Each comparison reads a whole run. */
const MAX_COMPARED_RUNS = 3;

type TimedAction = Run['actions'][number];

/** Names a run by what a person did in it. */
export function nameRun({ seed, config, actions }: Run): string {
  const own = actions.filter(isOwn);
  const { nodes, sabotages = [] } = config;
  if (own.length === 0) return [pluralize(nodes, 'node'), `seed ${seed}`, ...sabotages].join(', ');
  const names = own.slice(0, MAX_NAMED_ACTIONS).map(({ action }) => nameAction(action));
  const text = names[0] === names[1] ? `${names[0]} twice` : names.join(', ');
  // Without their number, because the run can go on under this name.
  return capitalize(own.length > MAX_NAMED_ACTIONS ? `${text} and more` : text);
}

/** True if a person has done something in the run, so that its seed alone does not give it again. */
export function hasOwnActions({ actions }: Run): boolean {
  return actions.some(isOwn);
}

/** Adds a few words in brackets, once. */
export function nameWithRemark(name: string, remark: string): string {
  const end = ` (${remark})`;
  return name.endsWith(end) ? name : `${shorten(name, MAX_STEM_LENGTH - end.length)}${end}`;
}

function isOwn({ action }: TimedAction): boolean {
  return !isByMachine(action);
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
    // The run with the plain name first, because the addition reads as a difference from that one.
    .sort((one, other) => Number(other.name === wanted) - Number(one.name === wanted))
    .slice(0, MAX_COMPARED_RUNS)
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
  if (different !== undefined) return [...settings, nameAction(different.action)];
  const moved = own.find(({ atUs }, at) => atUs !== others[at]?.atUs);
  return moved === undefined ? settings : [...settings, `${nameAction(moved.action)} at ${secondsOf(moved.atUs)} s`];
}

function shorten(text: string, length: number): string {
  return text.length > length ? `${startOf(text, length - 1)}…` : text;
}
