import { useEffect, useState } from 'react';
import { Button } from '../../widgets/button.tsx';
import { leaderOf } from '../../../cluster/cluster-control.ts';
import { diagnose } from '../../../timeline/diagnosis.ts';
import { membershipIn, presentConfiguration } from '../../../timeline/membership.ts';
import type { RunConfig } from '../../../timeline/run.ts';
import { lastIndexOf, type NodeView, termAt, type View } from '../../../timeline/view.ts';
import { sidesOf } from '../../../timeline/links.ts';
import { halves } from '../../views/actions/cluster-actions.ts';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { useActions, useControl, usePlayground, usePlaygroundStore, useShown } from '../../shell/hooks.ts';
import type { Playground, PlaygroundActions } from '../../shell/store.ts';
import { recall, remember } from '../../widgets/memory.ts';
import { WatchAgain } from '../../views/events/leader-change.tsx';
import { wasOverwritten } from '../../views/requests/request-entries.ts';
import { majorityOf } from '../../views/stage/node-mark.tsx';
import { writeLineFor } from '../../views/stage/use-node-keys.ts';

/** The key under which the browser remembers the steps that a person has done. */
const MEMORY = 'tried';

type StepId = 'write' | 'kill' | 'split';
const stepIds: readonly StepId[] = ['write', 'kill', 'split'];

const steps: Readonly<Record<StepId, { readonly title: string; readonly hint: string }>> = {
  write: { title: 'Write a key', hint: 'x = 5, through the leader to a majority.' },
  kill: { title: 'Kill the leader', hint: 'Its worker is terminated. The others notice.' },
  split: { title: 'Split the network', hint: 'Or drag a line across it.' },
};

/** The first things to try, with an explanation of what happens and of the outcome. */
export function Onboarding() {
  const [round, setRound] = useState(0);
  useShown('first-steps', () => {
    remember(MEMORY, '');
    setRound(round + 1);
  });
  const isSabotaged = usePlayground(({ config }) => (config.sabotages ?? []).length > 0);
  return (
    <section className="onboarding" aria-label="First steps" aria-live="polite" aria-relevant="additions text">
      {isSabotaged ? (
        <p>This cluster breaks rules on purpose. The first steps need the standard rules.</p>
      ) : (
        <Steps key={round} />
      )}
    </section>
  );
}

/**
 * The list of the steps, and below it the explanation of one. No step ever moves, because a click on another one than intended
 * would inject a fault.
 */
function Steps() {
  const actions = useActions();
  const { stages, last, sinceEventCount, doneBefore, doneInRun } = useStages();
  useEffect(() => {
    for (const id of stepIds) {
      if (stages[id].type === 'done') remember(MEMORY, [...new Set([...doneSteps(), id])].join(' '));
    }
  }, [stages]);
  const isDone = (id: StepId): boolean => doneBefore.includes(id) || doneInRun.includes(id);
  const isReplaced = usePlayground(({ liveTimeline: { view } }) => {
    const stage = last && stages[last];
    return stage?.type === 'done' && stage.term !== undefined && stage.term !== view.nodes[leaderOf(view) ?? '']?.term;
  });
  // One step is explained at a time: the last one that began or ended, then one that still runs. An earlier outcome is old,
  // and so is an election whose winner no longer leads.
  const shownSteps = stepIds.every((id) => doneBefore.includes(id)) ? [] : stepIds;
  const explained =
    shownSteps.find((id) => id === last && stages[id].type !== 'offered' && !isReplaced) ??
    shownSteps.find((id) => stages[id].type === 'running');
  const isOver = stepIds.every(isDone);
  return (
    <>
      {(!isOver || explained !== undefined) && (
        <>
          <h2>Try this first</h2>
          {stepIds.map((id) => (
            <Step
              key={id}
              id={id}
              isOffered={stages[id].type !== 'running'}
              isDone={isDone(id)}
              isExplained={id === explained}
            />
          ))}
        </>
      )}
      <div className="onboarding-outcome">
        {explained !== undefined ? (
          <Explanation id={explained} stage={stages[explained]} sinceEventCount={sinceEventCount} />
        ) : (
          !isOver && <p>Each takes a few seconds, and is explained here.</p>
        )}
        {isOver && <Button onClick={() => actions.show('learn')}>Go on with a story</Button>}
      </div>
    </>
  );
}

function doneSteps(): readonly string[] {
  return (recall(MEMORY) ?? '').split(' ').filter((id) => id !== '');
}

interface StepProps {
  readonly id: StepId;
  readonly isOffered: boolean;
  readonly isDone: boolean;
  readonly isExplained: boolean;
}

function Step({ id, isOffered, isDone, isExplained }: StepProps) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const obstacle = usePlayground(({ view }) => obstacleTo(id, view));
  const isPossible = isOffered && obstacle === undefined;
  return (
    <button
      type="button"
      className="onboarding-step"
      aria-current={isExplained ? 'step' : undefined}
      aria-disabled={!isPossible}
      data-done={isDone ? '' : undefined}
      title={isOffered ? (obstacle ?? steps[id].hint) : undefined}
      onClick={() => {
        if (isPossible) startStep(id, store.getState(), actions);
        else if (isOffered && obstacle !== undefined) actions.notify('info', obstacle);
      }}
    >
      {steps[id].title}
    </button>
  );
}

/** Explains a running step, or tells its outcome. The stage holds from `sinceEventCount` on. */
function Explanation({
  id,
  stage,
  sinceEventCount,
}: {
  readonly id: StepId;
  readonly stage: Stage;
  readonly sinceEventCount: number;
}) {
  const actions = useActions();
  const control = useControl();
  const isSplit = usePlayground(({ view }) => sidesOf(view.world).length > 1);
  const newTerm = stage.type === 'done' ? stage.term : undefined;
  const change = usePlayground(({ liveTimeline }) =>
    liveTimeline.view.leaderChanges.find(({ term }) => term === newTerm),
  );
  const text = usePlayground(({ view, config, timeline }) => {
    if (id === 'split' && isSplit) return explainStep(id, view, config);
    if (view.eventCount < sinceEventCount) {
      return 'This is an earlier moment. Go back to live to see how the step went on.';
    }
    if (stage.type !== 'done') return explainStep(id, view, config);
    const last = view.requests.last();
    return id === 'split' && last !== undefined && wasOverwritten(last, view, timeline)
      ? `Healed. ${last.node} has replaced the write with the leader’s entries, because it was never committed.`
      : stage.outcome;
  });
  const [start = '', node, end] = text.split(/x=7 on (\d+)/);
  return (
    <>
      <p>
        <ExplainedText text={start} />
        {node !== undefined && (
          <button
            type="button"
            className="suggested-line"
            title="Send this write to that node only"
            onClick={() => {
              actions.rewind(undefined);
              actions.attempt(() => control.set('x', '7', { node: `n${node}` }));
            }}
          >
            {writeLineFor(`n${node}`)}
          </button>
        )}
        {end}
      </p>
      {change !== undefined && <WatchAgain change={change} />}
      {id === 'split' && isSplit && stage.type === 'running' && (
        <Button className="heal" onClick={() => actions.act({ type: 'heal', links: undefined })}>
          Heal the cut
        </Button>
      )}
    </>
  );
}

/** Returns why a step is not possible now. */
function obstacleTo(id: StepId, view: View): string | undefined {
  if (id === 'split') return view.world.nodes.length < 2 ? 'Needs two nodes.' : undefined;
  return leaderOf(view) === undefined ? 'Needs a leader.' : undefined;
}

function startStep(id: StepId, { control, view, clock }: Playground, actions: PlaygroundActions): void {
  actions.rewind(undefined);
  const leader = leaderOf(view);
  if (id === 'write') actions.attempt(() => control.set('x', '5'));
  if (id === 'kill' && leader !== undefined) actions.act({ type: 'kill', node: leader });
  if (id === 'split') actions.act({ type: 'split', groups: halves(view) });
  if (!clock.playing) actions.attempt(() => control.play());
}

interface Progress {
  readonly stages: Stages;
  /** The step that began or ended last. */
  readonly last: StepId | undefined;
  /** The number of events up to that change. */
  readonly sinceEventCount: number;
  /** The steps that a person has done before this run. If these are all, none is explained again. */
  readonly doneBefore: readonly string[];
  /** The steps that were finished in this run, also if they run again. */
  readonly doneInRun: readonly StepId[];
}

const initialProgress = (): Progress => ({
  stages: allOffered,
  last: undefined,
  sinceEventCount: 0,
  doneBefore: doneSteps(),
  doneInRun: [],
});

/** Follows the steps on the live cluster, however a person performs them. */
function useStages(): Progress {
  const store = usePlaygroundStore();
  const [progress, setProgress] = useState(initialProgress);
  useEffect(() => {
    let { liveTimeline: timeline } = store.getState();
    let before = timeline.view;
    let now = initialProgress();
    return store.subscribe((playground) => {
      const after = playground.liveTimeline.view;
      if (playground.liveTimeline !== timeline) {
        // Another run starts.
        timeline = playground.liveTimeline;
        before = after;
        now = initialProgress();
        setProgress(now);
        return;
      }
      if (after === before) return;
      const stages = advanceStages(now.stages, before, after);
      // The outcome of a split speaks of the nodes that ran then.
      if (now.last === 'split' && now.stages.split.type === 'done' && after.world.machines !== before.world.machines) {
        now = { ...now, last: undefined };
        setProgress(now);
      }
      before = after;
      // React would keep every update that changes nothing, with its views, until the next one that does.
      if (stages === now.stages) return;
      const changed = stepIds.find((id) => now.stages[id].type !== stages[id].type && stages[id].type !== 'offered');
      const doneInRun = stepIds.filter((id) => now.doneInRun.includes(id) || stages[id].type === 'done');
      now = { ...now, stages, doneInRun, ...(changed && { last: changed, sinceEventCount: after.eventCount }) };
      setProgress(now);
    });
  }, [store]);
  return progress;
}

type Stage =
  | { readonly type: 'offered' }
  | { readonly type: 'running'; readonly sinceTerm: number }
  /** `term`: that of the leader that replaced the killed one. */
  | { readonly type: 'done'; readonly outcome: string; readonly term?: number };

export type Stages = Readonly<Record<StepId, Stage>>;

const offered: Stage = { type: 'offered' };
export const allOffered: Stages = { write: offered, kill: offered, split: offered };

/** Returns the stages after a change of the view; the same object if no stage changes. */
export function advanceStages(stages: Stages, before: View, after: View): Stages {
  const write = advanceWrite(stages.write, before, after);
  const kill = advanceKill(stages.kill, before, after);
  const split = advanceSplit(stages.split, before, after);
  const isSame = write === stages.write && kill === stages.kill && split === stages.split;
  return isSame ? stages : { write, kill, split };
}

function advanceWrite(stage: Stage, before: View, after: View): Stage {
  if (stage.type === 'done' || after.requests === before.requests) return stage;
  // Requests that ended before this view, for example before a reload, do not count.
  const ended = new Set(
    before.requests.filter(({ outcome }) => outcome !== undefined).map(({ requestId }) => requestId),
  );
  const writes = after.requests.filter(({ operation, requestId }) => operation.type !== 'get' && !ended.has(requestId));
  const committed = writes.findLast(({ outcome }) => outcome?.type === 'committed');
  if (committed?.outcome?.type === 'committed' && committed.endedUs !== undefined) {
    const tookMs = Math.round((committed.endedUs - committed.submittedUs) / 1_000);
    const outcome = `Committed at index ${committed.outcome.index} after ${tookMs} virtual ms: a majority has it on disk.`;
    return { type: 'done', outcome };
  }
  const isPending = writes.some(({ outcome }) => outcome === undefined);
  if (isPending === (stage.type === 'running')) return stage;
  return isPending ? { type: 'running', sinceTerm: 0 } : offered;
}

function advanceKill(stage: Stage, before: View, after: View): Stage {
  if (stage.type === 'done') return stage;
  if (stage.type === 'running') {
    const leader = leaderOf(after);
    const term = leader === undefined ? 0 : (after.nodes[leader]?.term ?? 0);
    if (term <= stage.sinceTerm) return stage;
    return { type: 'done', outcome: `${leader} was elected in term ${term}: a majority voted for it.`, term };
  }
  const leader = leaderOf(before);
  if (leader === undefined || after.world.machines[leader]?.status !== 'down') return stage;
  return { type: 'running', sinceTerm: before.nodes[leader]?.term ?? 0 };
}

function advanceSplit(stage: Stage, before: View, after: View): Stage {
  if (stage.type === 'done' && after.world === before.world) return stage;
  const isSplit = sidesOf(after.world).length > 1;
  if (stage.type !== 'running') return isSplit ? { type: 'running', sinceTerm: 0 } : stage;
  const leader = isSplit ? undefined : commonLeader(after);
  if (leader === undefined) return stage;
  const outcome = `Healed: all running nodes followed ${leader.id} in term ${leader.term}, and their logs agreed.`;
  return { type: 'done', outcome };
}

/** The leader that all running members follow, if each has its committed entries, and none of its own. */
function commonLeader(view: View): NodeView | undefined {
  const id = leaderOf(view);
  const leader = id === undefined ? undefined : view.nodes[id];
  if (leader === undefined) return undefined;
  const configuration = presentConfiguration(view);
  const running = view.world.nodes.flatMap((node) =>
    view.world.machines[node]?.status === 'up' && membershipIn(configuration, node) !== 'outsider'
      ? (view.nodes[node] ?? [])
      : [],
  );
  const isCommon = running.every((node) => {
    const last = lastIndexOf(node);
    const hasSameLog = last >= leader.commitIndex && termAt(node, last) === termAt(leader, last);
    return node.leader === leader.id && node.term === leader.term && hasSameLog;
  });
  return isCommon ? leader : undefined;
}

/** Explains what happens while a step runs. */
export function explainStep(id: StepId, view: View, config: RunConfig): string {
  const { state, advice } = diagnose(view, config);
  if (advice !== undefined) return `${state}.`;
  const leader = leaderOf(view);
  const isLed = view.leadership.state === 'leader';
  if (id === 'write') {
    const asked = view.requests.last()?.node;
    if (asked !== undefined && asked !== leader && view.nodes[asked]?.role === 'leader') {
      return `${asked} leads an old term. It appends the write, but reaches no majority, so it cannot commit it.`;
    }
    return isLed
      ? 'The leader appends it, dashed, and sends it to all. On a majority’s disks it turns solid: committed.'
      : 'No leader can commit now, so the write waits for the next one.';
  }
  if (id === 'kill') {
    return 'The arcs around the others run out. The first node whose arc is empty asks for votes, and leads with a majority.';
  }
  const sides = sidesOf(view.world);
  if (sides.length < 2) return 'Healed. The nodes learn of the highest term, and the leader repairs their logs.';
  if (!isLed || leader === undefined) {
    const { voters } = presentConfiguration(view);
    const large = sides
      .map((side) => side.filter((node) => voters.includes(node) && view.world.machines[node]?.status === 'up'))
      .find((side) => side.length >= majorityOf(voters.length));
    return `${(large ?? []).join(', ')} hear no leader: their timers run out, and they elect one.`;
  }
  const stale = view.world.nodes.find((node) => node !== leader && view.nodes[node]?.role === 'leader');
  if (stale === undefined) return `${leader} leads the majority, which continues.`;
  const { operation, node } = view.requests.last() ?? {};
  const log = view.nodes[stale];
  if (node === stale && operation?.type !== 'get' && log !== undefined && lastIndexOf(log) > log.commitIndex) {
    return `${stale} has appended the write, dashed, but cannot commit it. Heal the cut, and see what becomes of it.`;
  }
  return `${leader} leads the majority. ${stale} still believes that it leads, but cannot commit: try ${writeLineFor(stale)}.`;
}
