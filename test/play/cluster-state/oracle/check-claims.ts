import { createRandom } from '../../../../src/core/raft/random.ts';
import { drawRun } from '../../../../src/core/sim/fuzz/draw-run.ts';
import { drawInteger, pick, pickSome } from '../../../../src/core/sim/fuzz/draw.ts';
import { goalOf } from '../../../../src/core/sim/fuzz/progress.ts';
import { Simulator } from '../../../../src/core/sim/simulator.ts';
import { isStandstill } from '../../../../src/play/cluster-state/account.ts';
import type { ViewContext } from '../../../../src/play/cluster-state/view-context.ts';
import type { Run } from '../../../../src/core/run/run.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { leaderOf } from '../../../../src/core/timeline/view/selectors.ts';
import type { View } from '../../../../src/core/timeline/view/view.ts';
import { campaign, copyAt, countLateElections, electsAnother, lacks, probe, tryToLose } from './continuation.ts';
import { checkState, Commits } from './check-state.ts';
import { Coverage } from './coverage.ts';
import { drawChurningRun, drawTangledRun } from './draw-tangled-run.ts';
import { claimant, type Sample } from './sample.ts';
import { checkTimeline } from '../../../../src/core/check/check-timeline.ts';

export class Findings {
  /** The first of each kind in a run. Each names its seed and its moment. */
  readonly falseClaims: string[] = [];
  /** How many claims of each kind were tested. */
  readonly tested: Record<string, number> = {};
  readonly coverage = new Coverage();
  /** The claims about progress and remedies with intact rules, honest disks, and links that are either up or cut. */
  readonly plain = { all: 0, unknown: [] as string[] };
}

const MOMENTS = 3;
const STEP_US = 2_000;

/** Half of the runs are tangled, a quarter are the fuzzer's without their healing, and a quarter keep losing their leaders. */
function drawSampledRun(seed: number): Run {
  if (seed % 2 === 1) return drawTangledRun(seed);
  if (seed % 4 === 2) return drawChurningRun(seed);
  const run = drawRun(seed);
  return { ...run, untilUs: (goalOf(run)?.fromUs ?? run.untilUs) - 1 };
}

/** Plays the run of a seed, and tests the claims of some of its moments. */
export function checkSeed(seed: number, findings: Findings, claims = claimant): readonly string[] {
  return checkRun(drawSampledRun(seed), findings, claims);
}

/** Returns the false claims of this run. */
export function checkRun(run: Run, findings: Findings, claims = claimant): readonly string[] {
  const known = findings.falseClaims.length;
  const { seed } = run;
  const random = createRandom(seed, 'moments');
  const moments = new Set(
    Array.from({ length: MOMENTS }, () => STEP_US * drawInteger(random, 1, Math.floor(run.untilUs / STEP_US))),
  );
  const seenSafe = new Set<string>();
  const commits = new Commits();
  const falseKinds = new Set<string>();
  let checked: View | undefined;
  for (const [context, simulator] of replay(run, commits)) {
    const place = `seed ${seed} at ${context.nowUs} µs`;
    const sample: Sample = {
      run,
      context,
      random,
      claims,
      judge: (kind, isTrue, subject) => {
        findings.tested[kind] = (findings.tested[kind] ?? 0) + 1;
        if (isTrue || falseKinds.has(kind)) return;
        falseKinds.add(kind);
        findings.falseClaims.push(`${place}: ${kind}: ${subject}`);
      },
      count: (isKnown) => {
        if (!isPlain(run, simulator)) return;
        findings.plain.all += 1;
        if (!isKnown) findings.plain.unknown.push(place);
      },
    };
    if (context.nowUs + STEP_US > run.untilUs) findings.coverage.add(context.timeline.slice(0));
    checkSafety(sample, simulator, seenSafe);
    // A run by hand changes in few of its steps. On the running clock, each fifth step is enough.
    const isDue = simulator.world.byHand === true || context.nowUs % (5 * STEP_US) === 0;
    if (isDue && context.view !== checked && isLawful(run, simulator)) {
      checked = context.view;
      checkState(sample, simulator, commits);
    }
    if (!moments.has(context.nowUs)) continue;
    checkViolation(sample);
    checkProgress(sample);
    checkCounts(sample, simulator);
    checkAdvice(sample);
    checkChance(sample);
    if (isPlain(run, simulator)) checkMajorityElsewhere(sample);
  }
  return findings.falseClaims.slice(known);
}

function* replay(
  { seed, config, actions, untilUs }: Run,
  commits: Commits,
): Generator<readonly [ViewContext, Simulator]> {
  const simulator = new Simulator({ seed, config, afterStep: (played) => commits.update(played) });
  const timeline = new Timeline(config);
  let next = 0;
  for (let nowUs = STEP_US; nowUs <= untilUs; nowUs += STEP_US) {
    for (let timed = actions[next]; timed !== undefined && timed.atUs <= nowUs; timed = actions[++next]) {
      simulator.advance(timed.atUs);
      simulator.act(timed.action);
    }
    simulator.advance(nowUs);
    timeline.append(simulator.takeEvents());
    yield [{ timeline, view: timeline.view, config, nowUs, origin: 'simulator' }, simulator];
  }
}

/** Returns true if the rules are intact, and the disks have kept all confirmed writes so far. */
function isLawful({ config, actions }: Run, { nowUs }: Simulator): boolean {
  const isLie = ({ atUs, action }: Run['actions'][number]): boolean =>
    atUs <= nowUs && (action.type === 'damage-disk' || (action.type === 'set-disk' && (action.unsynced ?? 0) > 0));
  return (config.sabotages ?? []).length === 0 && !actions.some(isLie);
}

function isPlain(run: Run, simulator: Simulator): boolean {
  const { world, nowUs } = simulator;
  const isWhole = [world.network, ...Object.values(world.linkQualities)].every(
    ({ loss, reordering, replay: copies }) => loss === 0 && reordering === undefined && copies === undefined,
  );
  const isSteady = Object.keys(world.flaps).length === 0 && Object.values(world.clogs).every((endUs) => endUs <= nowUs);
  return isLawful(run, simulator) && isWhole && isSteady;
}

/** The most entries of a run that the oracle tries to lose, apart from those with a rival in a later term. */
const MAX_SAFE_CLAIMS = 2;

/** Tests a write at the first moment at which it is called safe, because it is then in the most danger. */
function checkSafety({ run, context, claims, judge }: Sample, simulator: Simulator, seen: Set<string>): void {
  const { view, nowUs } = context;
  // Only a disk write or a commit can make an entry safe.
  const isNews = context.timeline
    .slice(context.timeline.indexAt(nowUs - STEP_US - 1) + 1)
    .some(({ event }) => event.type === 'durable' || event.type === 'commit-advanced');
  if (!isNews) return;
  for (const request of view.requests.takeLast(8)) {
    if (seen.has(request.requestId)) continue;
    const { isSafe, entry } = claims.accountOfRequest(context, request);
    if (!isSafe || entry === undefined) continue;
    seen.add(request.requestId);
    const hasRival = [...simulator.nodes].some(
      ([id, { core }]) => lacks(simulator, id, entry) && core.log.lastTerm > entry.term,
    );
    if (seen.size > MAX_SAFE_CLAIMS && !hasRival) continue;
    const winner = tryToLose(copyAt(run, nowUs), entry);
    judge('safe', winner === undefined, `${request.requestId}, but ${winner} is elected without entry ${entry.index}`);
  }
}

/** The invariants judge the events without the view. They must confirm each violation that the account claims. */
function checkViolation({ run, context, claims, judge }: Sample): void {
  const { violation } = claims.accountOf(context);
  if (violation === undefined) return;
  const copy = new Timeline(run.config);
  copy.append(context.timeline.slice(0));
  Array.from(checkTimeline(copy, {}));
  judge('violation', copy.outline.violations.length > 0, JSON.stringify(violation));
}

function checkProgress({ run, context, claims, judge, count }: Sample): void {
  const { sides, violation } = claims.accountOf(context);
  if (violation !== undefined) return;
  const known = sides.filter(({ progress }) => progress.type !== 'unknown');
  const isRunning = (id: string): boolean => context.view.world.machines[id]?.status === 'up';
  // A side without a running node would make the share of unknown claims look better.
  for (const side of sides.filter(({ nodes }) => nodes.some(isRunning))) count(known.includes(side));
  const blocked = context.view.requests.toArray().flatMap((request) => {
    const { stage, entry } = claims.accountOfRequest(context, request);
    return stage.type === 'logged' && stage.need === 'reach' && entry !== undefined
      ? [{ leader: stage.node, entry }]
      : [];
  });
  const canEndEarly = blocked.length === 0 && known.every(({ progress }) => progress.type === 'can');
  const { writers, commits } = probe(
    copyAt(run, context.nowUs),
    (probed) => canEndEarly && known.every(({ nodes }) => nodes.some((id) => probed.writers.has(id))),
  );
  for (const { nodes, progress } of known) {
    const hasCommitted = nodes.some((id) => writers.has(id));
    const kind = progress.type === 'cannot' ? `cannot (${progress.cause.type})` : 'can commit';
    judge(kind, hasCommitted === (progress.type === 'can'), nodes.join(' '));
  }
  for (const { leader, entry } of blocked) {
    judge('leader cannot commit it', (commits.get(leader) ?? 0) < entry.index, `${leader}, entry ${entry.index}`);
  }
}

function checkMajorityElsewhere({ run, context, claims, judge }: Sample): void {
  const leader = leaderOf(context.view);
  if (leader === undefined || !claims.hasMajorityElsewhere(context.view, leader)) return;
  judge('majority elsewhere', electsAnother(copyAt(run, context.nowUs), leader), leader);
}

/** A count of copies or replies promises a commit, which holds only for an entry of the leader's own term (§5.4.2). */
function checkCounts({ context, claims, judge }: Sample, { nodes }: Simulator): void {
  for (const request of context.view.requests) {
    const { stage, entry } = claims.accountOfRequest(context, request);
    if (stage.type !== 'logged' || (stage.need !== 'copies' && stage.need !== 'replies')) continue;
    judge('a count commits it', nodes.get(stage.node)?.core.term === entry?.term, request.requestId);
  }
}

function checkAdvice({ run, context, random, claims, judge, count }: Sample): void {
  const { problem, violation } = claims.accountOf(context);
  if (violation !== undefined) return;
  const { nowUs } = context;
  if (problem?.type === 'unrest') {
    const withPreVote = { ...run, config: { ...run.config, preVote: true } };
    judge(
      'pre-vote ends the elections',
      countLateElections(copyAt(withPreVote, nowUs)) === 0,
      problem.disruptors.join(' '),
    );
  }
  if (!isStandstill(problem)) return;
  const remedy = claims.findRemedy(context);
  count(remedy !== undefined);
  if (remedy === undefined) return;
  const copy = copyAt(run, nowUs);
  if (remedy.healsCuts) copy.act({ type: 'heal', links: undefined });
  if (remedy.endsLoss) copy.act({ type: 'set-links', links: undefined, quality: { loss: 0 } });
  for (const node of pickSome(random, remedy.nodes, remedy.count, remedy.count)) {
    copy.act({ type: copy.world.machines[node]?.status === 'paused' ? 'resume' : 'revive', node });
  }
  judge('remedy', probe(copy, ({ writers }) => writers.size > 0).writers.size > 0, JSON.stringify(remedy));
}

/** A chance is about the logs of the moment, so it is tested only while no leader changes them, and no election is under way. */
function checkChance({ run, context, random, claims, judge }: Sample): void {
  const { view, nowUs } = context;
  const isCalm = view.messages.size === 0 || view.messages.every(({ delivery }) => delivery !== 'sent');
  if (!isCalm || Object.values(view.nodes).some(({ role }) => role === 'leader') || run.seed % 4 === 0) return;
  const node = pick(random, view.world.nodes);
  const { type } = claims.chanceOf(context, node);
  const winner = campaign(copyAt(run, nowUs), node);
  // In a small cluster another node can win first.
  if (winner === undefined || winner === node) {
    judge(`chance (${type})`, (winner === node) === (type === 'can-win'), node);
  }
}
