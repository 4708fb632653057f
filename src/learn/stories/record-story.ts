import { stringify } from 'yaml';
import { byteCount, countOf, listed, pluralize, splitFew } from '../../core/base/text.ts';
import { describeAction } from '../../core/timeline/describe/describe-action.ts';
import { describeOperation } from '../../core/timeline/describe/describe-message.ts';
import { type TimedAction, withoutMoved } from '../../core/run/action.ts';
import { defaultRunConfig, type Run } from '../../core/run/run.ts';
import { MAX_NODES } from '../../core/run/run-schema.ts';
import { isSameData } from '../../core/run/world.ts';
import { leaderOf } from '../../core/timeline/view/selectors.ts';
import type { View } from '../../core/timeline/view/view.ts';
import { ClusterError } from '../../play/control/cluster-error.ts';
import { yieldToEventLoop } from '../../play/control/run/engine.ts';
import { MAX_WAIT_MS } from './scenario-line.ts';
import { ScenarioPlayer } from './scenario-player.ts';
import { spellAsCommand, spellAsJson } from './spell-action.ts';
import { MAX_STEPS, MAX_STORY_BYTES } from './story-file.ts';

/** The page computes all events of a story before it shows the first step. */
const MAX_EVENTS = 300_000;
/** Actions that are closer together share a step. */
const MIN_GAP_US = 20_000;
/** After so many election timeouts, the effects of an action are usually over. */
const SETTLING_TIMEOUTS = 3;
/** The page can draw after each such part of a wait. */
const SLICE_US = 1_000_000;
/** The most actions, and the most stopped nodes, that a step names. */
const MAX_NAMED = 3;
/** After so many moves by hand that did not fit, the others are written as JSON at once, because each costs a replay. */
const MAX_MISFITS = 8;
const MAX_DESCRIPTION = 200;

const HEADER = `# Replace the title, the summary and each "say" by your own words.
# Drop this file on the page to play it, or run: whitewater check FILE
`;

/**
 * Writes a story file that has the same events as the run. It omits `moved`, because no command can say it, and a gesture would become
 * a line of JSON. Rejects with a {@link ClusterError} if the run is too long for a story.
 */
export async function recordStory(given: Run): Promise<{ readonly yaml: string; readonly steps: number }> {
  const run = { ...given, actions: given.actions.map(({ atUs, action }) => ({ atUs, action: withoutMoved(action) })) };
  const endUs = Math.max(run.untilUs, run.actions.at(-1)?.atUs ?? 0);
  if (endUs > MAX_WAIT_MS * 1_000) refuse('lasts more than an hour of virtual time');
  const recorder = new Recorder(run, endUs);
  const start = await recorder.recordUntil(1);
  const steps: string[] = [];
  // The closing step takes the last microsecond.
  for (const untilUs of [...findStepStarts(run, endUs), Math.max(endUs - 1, (run.actions.at(-1)?.atUs ?? 0) + 1)]) {
    // A move by hand is never divided, so the step before can have gone beyond this one.
    if (steps.length > 0 && recorder.nowUs >= untilUs) continue;
    const before = recorder.view;
    const { lines, descriptions } = await recorder.recordUntil(untilUs);
    const isFirst = steps.length === 0;
    const state = isFirst
      ? `${pluralize(before.world.nodes.length, 'node starts', 'nodes start')}.`
      : describeState(before);
    const say = `${state} ${describeNext([...(isFirst ? start.descriptions : []), ...descriptions])}`;
    const example = isFirst ? formatExample(recorder.view) : [];
    const show = isFirst && run.config.regions !== undefined ? ['show: [map, logs]'] : [];
    steps.push(
      formatStep(say, [
        ...show,
        ...example,
        ...formatBlock('do', lines),
        `check: [${findChecks(recorder.view).join(', ')}]`,
      ]),
    );
  }
  steps.push(formatStep(`${describeState(recorder.view)} The run ends here.`, []));
  const yaml = `${[HEADER + formatHead(run), ...formatBlock('start', start.lines), 'steps:', steps.join('\n\n')].join('\n')}\n`;
  if (new TextEncoder().encode(yaml).length > MAX_STORY_BYTES) refuse(`needs more than ${byteCount(MAX_STORY_BYTES)}`);
  return { yaml, steps: steps.length };
}

function refuse(reason: string): never {
  throw new ClusterError(
    `This run ${reason}, which is too much for a story. Record a shorter run, or save a run file.`,
  );
}

/**
 * The moments at which the steps after the first begin: the actions after the longest gaps. A long quiet time gets its own step,
 * because it would otherwise shorten the effects of an action to an instant on the screen.
 */
function findStepStarts({ actions, config }: Run, endUs: number): readonly number[] {
  const settlingUs = Math.max(MIN_GAP_US, Math.round(SETTLING_TIMEOUTS * config.electionTimeoutMs.max * 1_000));
  const gaps = [...actions.map(({ atUs }) => atUs), endUs]
    .map((toUs, at) => ({ toUs, lengthUs: toUs - (actions[at - 1]?.atUs ?? 0), isLast: at === actions.length }))
    .filter(({ lengthUs }) => lengthUs >= MIN_GAP_US)
    .sort((one, other) => other.lengthUs - one.lengthUs);
  const acting = gaps.filter(({ isLast }) => !isLast).map(({ toUs }) => toUs);
  const quiet = gaps
    .filter(({ lengthUs }) => lengthUs > 3 * settlingUs)
    .map(({ toUs, lengthUs }) => toUs - lengthUs + settlingUs);
  return [...new Set([...acting, ...findMoveStarts(actions), ...quiet])]
    .slice(0, MAX_STEPS - 2)
    .sort((one, other) => one - other);
}

/** The moments of the moves by hand. Those on messages come last, so that they share a step if there are too many. */
function findMoveStarts(actions: readonly TimedAction[]): readonly number[] {
  const onMessages: number[] = [];
  const others: number[] = [];
  let isByHand = false;
  for (const { atUs, action } of actions) {
    const isLaterPart = action.type === 'deliver' && (action.part ?? 0) > 0;
    if (isByHand && !isLaterPart && atUs > 1) ('messageId' in action ? onMessages : others).push(atUs);
    if (action.type === 'set-by-hand') isByHand = action.isOn;
  }
  return [...others, ...onMessages];
}

/** Writes the lines of a run and plays them, because the meaning of a command depends on the state of the cluster. */
class Recorder {
  #player: ScenarioPlayer;
  readonly #run: Run;
  readonly #endUs: number;
  /** The lines that the player has played, with undefined for each pause. */
  readonly #played: (string | undefined)[] = [];
  #misfits = 0;
  /** The state at the end of the last part, which its checks see. */
  view: View;

  constructor(run: Run, endUs: number) {
    this.#player = new ScenarioPlayer(run);
    this.#run = run;
    this.#endUs = endUs;
    this.view = this.#player.view;
  }

  get nowUs(): number {
    return this.#player.run.untilUs;
  }

  /** The position of the next action. */
  get #next(): number {
    return this.#player.run.actions.length;
  }

  /** Records one part of the story, so that the next one begins at `untilUs`. */
  async recordUntil(untilUs: number): Promise<{ readonly lines: string[]; readonly descriptions: string[] }> {
    const lines: string[] = [];
    const descriptions: string[] = [];
    const { actions } = this.#run;
    for (let next = actions[this.#next]; next && next.atUs < untilUs; next = actions[this.#next]) {
      lines.push(...(await this.#waitUntil(next.atUs)));
      const { action } = next;
      const description =
        action.type === 'request' ? describeOperation(action.operation) : describeAction(action, this.#player.view);
      const command = this.#playCommand(next);
      if (command === undefined) this.#play(spellAsJson(action));
      lines.push(command ?? spellAsJson(action));
      descriptions.push(command === 'deliver all' ? 'deliver all messages' : description);
    }
    lines.push(...(await this.#waitUntil(untilUs - 1)));
    this.view = this.#player.view;
    this.#player.pause();
    this.#played.push(undefined);
    return { lines, descriptions };
  }

  /** Plays and returns the command for the next actions, if there is one. One command starts new nodes and adds them. */
  #playCommand({ atUs, action }: TimedAction): string | undefined {
    const { view } = this.#player;
    const due = this.#run.actions
      .slice(this.#next, this.#next + MAX_NODES)
      .flatMap((one) => (one.atUs === atUs ? [one.action] : []));
    const count = Math.max(1, due.findIndex(({ type }) => type !== 'start-node') + 1);
    const line = spellAsCommand(due[count - 1] ?? action, view);
    const planned = this.#player.plan(line);
    if (planned !== 'deliver-all' && !isSameData(planned, due.slice(0, count))) return undefined;
    const takesTime = action.type === 'set-by-hand' ? action.isOn : view.world.byHand === true;
    if ((takesTime && due.length > count) || this.#misfits >= MAX_MISFITS) return undefined;
    return this.#tryLine(line) ? line : undefined;
  }

  /**
   * By hand, a command is checked, and its whole reaction follows. But a run can have an impossible move, or an action in the middle of
   * a reaction, as a branch does. That shows only afterwards, so the line is then taken back by a replay.
   */
  #tryLine(line: string): boolean {
    const { actions } = this.#run;
    const [first, { length }] = [this.#next, this.#played];
    try {
      this.#play(line);
    } catch (error) {
      if (error instanceof ClusterError) throw error;
      // The player refuses a move before it changes anything.
      return false;
    }
    const isSame = isSameData(this.#player.run.actions.slice(first), actions.slice(first, this.#next));
    if (isSame && this.nowUs <= (actions[this.#next]?.atUs ?? this.#endUs)) return true;
    this.#misfits += 1;
    this.#played.length = length;
    this.#player = new ScenarioPlayer(this.#run);
    for (const earlier of this.#played) {
      if (earlier === undefined) this.#player.pause();
      else this.#player.step(earlier);
    }
    return false;
  }

  async #waitUntil(untilUs: number): Promise<readonly string[]> {
    const spell = (us: number): string =>
      `${this.#player.view.world.byHand === true ? 'advance' : 'wait'} ${us / 1_000}ms`;
    const lines = untilUs > this.nowUs ? [spell(untilUs - this.nowUs)] : [];
    while (this.nowUs < untilUs) {
      this.#play(spell(Math.min(untilUs - this.nowUs, SLICE_US - (this.nowUs % SLICE_US))));
      if (this.nowUs % SLICE_US === 0) await yieldToEventLoop();
    }
    return lines;
  }

  #play(line: string): void {
    this.#player.step(line);
    this.#played.push(line);
    if (this.#player.view.eventCount > MAX_EVENTS) refuse(`has more than ${countOf(MAX_EVENTS)} events`);
  }
}

function findStopped({ world }: View): readonly string[] {
  return world.nodes.filter((node) => world.machines[node]?.status === 'down');
}

function describeState(view: View): string {
  const stopped = findStopped(view);
  const names = stopped.length > MAX_NAMED ? `${stopped.length} nodes` : listed(stopped);
  const down = stopped.length === 0 ? '' : ` ${names} ${stopped.length === 1 ? 'is' : 'are'} down.`;
  return `${leaderOf(view) ?? 'No node'} leads.${down}`;
}

function describeNext(descriptions: readonly string[]): string {
  if (descriptions.length === 0) return 'Time passes.';
  const { few, rest } = splitFew(descriptions, MAX_NAMED);
  const named = few.map((words) => words.slice(0, MAX_DESCRIPTION));
  return `Next: ${named.join(', then ')}.${rest > 0 ? ` ${countOf(rest)} more actions follow.` : ''}`;
}

function findChecks(view: View): readonly string[] {
  const leader = leaderOf(view);
  const down = findStopped(view)
    .slice(0, MAX_NAMED)
    .map((node) => `${node} down`);
  if (leader === undefined) return ['no leader', ...down];
  const committed = view.nodes[leader]?.commitIndex ?? 0;
  return [`${leader} leads`, ...down, ...(committed > 0 ? [`committed ${committed}`] : [])];
}

function formatHead({ seed, config, actions }: Run): string {
  const defaults = new Map<string, unknown>(Object.entries(defaultRunConfig));
  // With regions, a story that leaves out settings gets fitted ones instead of the defaults.
  const changed = Object.entries(config).filter(
    ([name, value]) => name === 'nodes' || config.regions !== undefined || !isSameData(value, defaults.get(name)),
  );
  const summary = `A run of ${pluralize(config.nodes, 'node')} with ${pluralize(actions.length, 'action')}.`;
  return stringify(
    { title: 'My story', summary, seed, config: Object.fromEntries(changed) },
    { aliasDuplicateObjects: false },
  ).trimEnd();
}

/** Comments that are valid fields, with the right answer, once a person removes their `#`. */
function formatExample(after: View): readonly string[] {
  return [
    '# point: [n1]',
    '# ask:',
    '#   question: Will there be a leader after this step?',
    '#   choices: [Yes, No]',
    `#   answer: ${leaderOf(after) === undefined ? 'No' : 'Yes'}`,
    '#   because: A node leads once a majority has voted for it.',
  ];
}

function formatStep(say: string, fields: readonly string[]): string {
  const text = stringify(say.replaceAll(/\s+/g, ' '), { lineWidth: 0, blockQuote: false }).trimEnd();
  return [`  - say: ${text}`, ...fields].join('\n    ');
}

function formatBlock(field: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [`${field}: |`, ...lines.map((line) => `  ${line}`)];
}
