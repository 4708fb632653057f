import { isDeepStrictEqual as isEqual } from 'node:util';
import type { Setback } from '../../../../src/core/kv/attempt-result.ts';
import type { Commit, FactOf, RequestFact } from '../../../../src/play/narration/facts/fact.ts';
import type { LogPlace } from '../../../../src/core/raft/types.ts';
import type { Checks, Claims, FactContext } from './check.ts';
import { listUpTo, type Logged, type Recording, type Step } from './recording.ts';
import { type Attempt, type ObservedLife, livesOf } from './request-lives.ts';
import { listLeaders, termIn } from './state.ts';

export const requestChecks: Checks<Exclude<RequestFact['type'], 'overtaking'>> = {
  submission: {
    evidence: ['request-submitted'],
    judge: withLife((_fact, life, { step }) => ({ moment: life.step === step })),
    listDue: inLives((life) => [life]),
  },
  redirect: {
    evidence: ['request-submitted', 'message-sent'],
    judge: withLife(({ requestId, node, leader, isFirstAttempt }, { client, attempts }, { step }) => {
      const asked = listUpTo(attempts, step);
      const is = step.after.nodes.get(node);
      return {
        node: asked.at(-1)?.to === node && is?.role !== 'leader',
        leader: is?.leader === leader || step.before.nodes.get(node)?.leader === leader,
        sent: step.sent.some(
          ({ to, message }) =>
            to === client &&
            isEqual(message, { type: 'client-reply', requestId, outcome: { type: 'not-leader', leader } }),
        ),
        isFirstAttempt: isFirstAttempt === (asked.length === 1),
      };
    }),
  },
  retry: {
    evidence: ['request-submitted', 'request-attempted'],
    judge: withLife((fact, { attempts }, context) => {
      const place = attempts.findIndex(({ step }) => step === context.step);
      return { to: attempts[place]?.to === fact.to, cause: isSetbackOf(fact, attempts[place - 1], context) };
    }),
    listDue: inLives(({ attempts }) =>
      attempts.slice(1).filter((_, place) => attempts[place]?.reply?.outcome.type !== 'not-leader'),
    ),
  },
  append: {
    evidence: ['entries-appended'],
    judge: withLife(({ leader, entry, isRetry, rank }, { appends, attempts }, { step }) => {
      const own = listUpTo(appends, step);
      const last = own.at(-1);
      const [rival] = listLeaders(step.after).filter(({ term }) => term !== entry.term);
      return {
        entry: last?.step === step && last.node.id === leader && isAt(last, entry),
        isRetry: isRetry ? own.length > 1 || listUpTo(attempts, step).length > 1 : own.length === 1,
        rank: rank === (rival && (rival.term > entry.term ? 'old' : 'new')),
      };
    }),
    listDue: inLives(({ appends }) => appends),
  },
  overwrite: {
    evidence: ['entries-appended', 'entries-truncated', 'snapshot-installed', 'applied'],
    needsSafety: true,
    judge: withLife(({ leader, entry }, life, context) => {
      const [append, deletion = context.step] = context.earlier;
      return {
        entry: life.appends.some((one) => one.step === append && one.node.id === leader && isAt(one, entry)),
        deleted: deletes(deletion, entry),
        lost: isLost(life, context.step, context.recording),
      };
    }),
    // The only entry of a write is deleted after another one was applied at its index.
    listDue: inLives(({ appends: [only, second] }, { applied, steps }) => {
      const other = only && applied[only.entry.index - 1];
      if (only === undefined || second !== undefined || other === undefined || isAt(other, only.entry)) return [];
      const step = steps.slice(only.step.number).find((one) => deletes(one, only.entry));
      return step !== undefined && step.number > other.step.number ? [{ step }] : [];
    }),
  },
  'late-commit': {
    evidence: ['entries-appended', 'applied'],
    needsSafety: true,
    judge: withLife(({ entry, author, by, isAwaited }, life, { recording, step, earlier }) => ({
      commit: findEffect(life)?.step === step && isEqual({ entry, author, by }, findCommit(life, step)),
      late:
        isAwaited === true
          ? step.after.world.byHand === true &&
            (life.end?.step.number ?? Infinity) > step.number &&
            (findEffect(life)?.node.term ?? 0) > entry.term
          : isLate(life, recording),
      evidence: life.appends.some((one) => one.step === earlier[0] && isAt(one, entry)),
    })),
    listDue: inLives((life, recording) => (isLate(life, recording) ? [findEffect(life)] : [])),
  },
  duplicate: {
    evidence: ['entries-appended', 'applied'],
    needsSafety: true,
    judge: withLife(({ entryIndex, firstIndex, operation: { key } }, life, { step }) => {
      const second = life.applied.find(({ entry }) => entry.index === entryIndex);
      if (second?.step !== step) return { entryIndex: false };
      const was = step.before.nodes.get(second.node.id);
      const isOnlyEntry = was?.lastApplied === second.node.lastApplied - 1;
      return {
        firstIndex: firstIndex < entryIndex && findEffect(life)?.entry.index === firstIndex,
        unchanged: second.change === undefined && (!isOnlyEntry || was.store.get(key) === second.node.store.get(key)),
        afterAnswer: (life.end?.step.number ?? Infinity) < step.number,
      };
    }),
    listDue: inLives((life) =>
      life.applied
        .filter(({ isDuplicate }) => isDuplicate)
        .slice(0, 1)
        .filter(({ step }) => findEffect(life) !== undefined && step.number > (life.end?.step.number ?? Infinity)),
    ),
  },
  outcome: {
    evidence: ['request-submitted', 'applied', 'request-ended'],
    needsSafety: true,
    judge: withLife((fact, life, context) => {
      const { outcome, lengthUs, node, lastSetback, doubt, commit, isDuplicate, isOverwritten } = fact;
      const { recording, step, earlier } = context;
      const { attempts, applied, end } = life;
      const isPartial = life.step.firstIndex < context.fromIndex;
      const repeated = attempts.slice(0, -1);
      const hasDuplicate = listUpTo(applied, step).some((one) => one.isDuplicate);
      return {
        outcome: end?.step === step && isEqual(outcome, end.outcome) && isOutcomeTrue(fact, life, context),
        lengthUs: lengthUs === step.atUs - life.step.atUs,
        node:
          (isPartial && node === undefined) ||
          node === (outcome.type === 'committed' ? step.received?.from : attempts.at(-1)?.to),
        lastSetback:
          lastSetback === undefined
            ? outcome.type === 'committed' || node === undefined
            : isSetbackOf(lastSetback, attempts.at(-1), context),
        doubt:
          doubt === undefined
            ? isPartial || repeated.every(({ reply }) => reply !== undefined)
            : repeated.some((one) => isSetbackOf(doubt, one, context)),
        commit: (isPartial && commit === undefined) || isEqual(commit, findCommit(life, step)),
        isDuplicate: isDuplicate === (commit !== undefined && hasDuplicate),
        isExpired:
          fact.isExpired !== true ||
          (step.received?.message.type === 'client-reply' &&
            'result' in step.received.message.outcome &&
            step.received.message.outcome.result.type === 'expired'),
        isOverwritten: !isOverwritten || isLost(life, step, recording),
        evidence:
          isPartial || (earlier[0] === life.step && (commit === undefined || earlier[1] === findEffect(life)?.step)),
      };
    }),
    listDue: inLives(({ end }) => [end]),
  },
};

function withLife<Told extends RequestFact>(
  judge: (fact: Told, life: ObservedLife, context: FactContext) => Claims,
): (fact: Told, context: FactContext) => Claims {
  return (fact, context) => {
    const life = livesOf(context.recording).get(fact.requestId);
    return life === undefined
      ? { requestId: false }
      : { operation: isEqual(fact.operation, life.operation), ...judge(fact, life, context) };
  };
}

function inLives(
  list: (life: ObservedLife, recording: Recording) => readonly ({ readonly step: Step } | undefined)[],
): (recording: Recording) => readonly Step[] {
  return (recording) =>
    [...livesOf(recording).values()].flatMap((life) => list(life, recording).flatMap((one) => one?.step ?? []));
}

function isAt({ entry }: Logged, { index, term }: LogPlace): boolean {
  return entry.index === index && entry.term === term;
}

function deletes({ received, before, after }: Step, { index, term }: LogPlace): boolean {
  // With new-leader-drops-tail an election deletes entries, and the only voter wins without a message.
  const id =
    received?.to ??
    [...after.nodes.values()].find((node) => node.role === 'leader' && before.nodes.get(node.id)?.role !== 'leader')
      ?.id;
  return (
    id !== undefined && termIn(before.nodes.get(id), index) === term && termIn(after.nodes.get(id), index) !== term
  );
}

/** Returns true if the committed log already rules out each entry that the write has so far, and none commits later in the run. */
function isLost({ appends }: ObservedLife, step: Step, { commits, brokenStep }: Recording): boolean {
  const last = listUpTo(commits, step).at(-1)?.entry ?? { index: 0, term: 0 };
  const own = listUpTo(appends, step);
  return (
    own.length > 0 &&
    own.every(
      ({ entry }) =>
        (entry.index <= last.index || entry.term < last.term) &&
        !commits.some((one) => one.step.number < brokenStep && isAt(one, entry)),
    )
  );
}

/** The first entry of a write that the store has executed. */
function findEffect({ applied }: ObservedLife): Logged | undefined {
  return applied.find(({ result }) => result?.type === 'ok' || result?.type === 'mismatch');
}

function findCommit(life: ObservedLife, step: Step): Commit | undefined {
  const effect = findEffect(life);
  if (effect === undefined || effect.step.number > step.number) return undefined;
  const { index, term } = effect.entry;
  return {
    entry: { index, term },
    author: life.appends.find((one) => isAt(one, effect.entry))?.node.id ?? '',
    by: effect.node.id,
  };
}

function isLate(life: ObservedLife, { commits }: Recording): boolean {
  const commit = commits[(findEffect(life)?.entry.index ?? 0) - 1];
  return commit !== undefined && life.end?.outcome.type === 'unknown' && life.end.step.number < commit.step.number;
}

function isSetbackOf({ from, cause }: Setback, attempt: Attempt | undefined, { fromIndex }: FactContext): boolean {
  if (attempt?.to !== from) return false;
  const { outcome, answeredBy = from } = attempt.reply ?? {};
  if (cause === 'unknown') return fromIndex > 0 || answeredBy !== from || outcome?.type === 'applied';
  if (outcome === undefined) {
    return cause === 'resent' ? attempt.resent !== undefined : cause === 'no-answer' && attempt.resent !== 'by-hand';
  }
  if (answeredBy !== from) return false;
  if (outcome.type === 'not-leader') return cause === (outcome.leader === undefined ? 'no-leader' : 'redirect');
  return cause === (outcome.type === 'leadership-lost' ? outcome.type : 'refused');
}

function isOutcomeTrue(
  { outcome, operation }: FactOf<'outcome'>,
  life: ObservedLife,
  { recording, step: { received } }: FactContext,
): boolean {
  const last = life.attempts.at(-1)?.reply?.outcome;
  if (outcome.type === 'unknown') return last?.type !== 'applied' || last.result.type === 'expired';
  if (outcome.type === 'failed') return life.applied.every(({ change }) => change === undefined);
  const { result, index, via } = outcome;
  if (via === undefined) return isEqual(result, recording.applied[index - 1]?.result);
  const [was, is] = [received?.sent.before.nodes.get(received.from), received?.sent.after.nodes.get(received.from)];
  // A node can apply further entries in the step in which it has answered.
  const hasGoneOn = was !== undefined && is !== undefined && was.lastApplied <= index && index < is.lastApplied;
  const changes = recording.applied.slice(0, index).filter(({ change }) => change?.key === operation.key);
  return isEqual(result, {
    type: 'ok',
    value: hasGoneOn ? changes.at(-1)?.change?.value : is?.store.get(operation.key),
  });
}
