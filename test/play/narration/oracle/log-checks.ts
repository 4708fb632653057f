import { isDeepStrictEqual as isEqual } from 'node:util';
import { type FactOf, listFacts, type LogFact } from '../../../../src/play/narration/facts/fact.ts';
import { type Entry, membersOf } from '../../../../src/core/raft/types.ts';
import type { Checks } from './check.ts';
import { listUpTo, type Recording, type Step } from './recording.ts';
import { listRunning, countVoters, type NodeState, termIn } from './state.ts';

export const logChecks: Checks<LogFact['type']> = {
  'log-mismatch': {
    evidence: ['append-refused'],
    judge({ node, leader, entryIndex, isConflict, isDiskUnknown }, { recording, step: { received, before, after } }) {
      if (received?.message.type !== 'append-entries') return { append: false };
      const { prevLogIndex, prevLogTerm } = received.message;
      const own = termIn(before.nodes.get(node), entryIndex);
      const known = before.nodes.get(leader)?.configuration;
      return {
        isDiskUnknown:
          isDiskUnknown ===
          (known !== undefined &&
            membersOf(known).includes(node) &&
            !recording.rules.isDiskOfMember(known.disks?.[node], before.nodes.get(node)?.disk)),
        append: received.from === leader && received.to === node && prevLogIndex === entryIndex,
        refused: own !== prevLogTerm && before.nodes.get(node)?.lastIndex === after.nodes.get(node)?.lastIndex,
        isConflict: isConflict === (own !== undefined),
      };
    },
  },
  truncation: {
    evidence: ['append-refused', 'entries-truncated'],
    needsSafety: true,
    judge({ node, leader, fromIndex, lastIndex, entries, wasCommitted }, { recording, step, earlier }) {
      const deleted = listDeleted(step);
      const commits = listUpTo(recording.commits, step);
      return {
        leader: step.received?.from === leader && step.received.to === node,
        entries: isEqual(entries, deleted) && deleted[0]?.index === fromIndex && deleted.at(-1)?.index === lastIndex,
        wasCommitted: wasCommitted === deleted.some(({ index, term }) => commits[index - 1]?.entry.term === term),
        evidence: earlier.every(({ received }) => received?.to === node),
      };
    },
    listDue: ({ steps }) => steps.filter((step) => listDeleted(step).length > 0),
  },
  'catch-up': {
    evidence: ['action', 'append-refused', 'commit-advanced', 'snapshot-installed'],
    needsSafety: true,
    judge({ node, missed, upTo, others, index }, { recording, step, earlier: [arrival], facts }) {
      const returned = arrival?.after.nodes.get(node);
      if (arrival?.action === undefined || returned === undefined) return { evidence: false };
      const lastAction =
        listFacts(facts, 'action')
          .filter((one) => one.index < index)
          .at(-1)?.index ?? 0;
      return {
        upTo: upTo === listUpTo(recording.commits, arrival).length,
        missed:
          missed > 0 &&
          missed === countMissed(recording, arrival, returned) + countUncommitted(recording, arrival, step, returned),
        committed: hasReached(step, node, upTo),
        others: isEqual(
          others,
          listFacts(facts, 'catch-up')
            .filter((one) => one.index > lastAction && one.index < index)
            .map((one) => one.node),
        ),
      };
    },
    // A revived node that lacked entries commits them before the next fault.
    listDue: (recording) =>
      recording.steps.flatMap((step) => {
        const node =
          step.action?.type === 'revive' && step.disks.length > 0 ? step.after.nodes.get(step.action.node) : undefined;
        if (node === undefined || countMissed(recording, step, node) === 0) return [];
        const upTo = listUpTo(recording.commits, step).length;
        const end = recording.steps
          .slice(step.number + 1)
          .find((one) => (one.action?.type ?? 'request') !== 'request' || hasReached(one, node.id, upTo));
        return end === undefined || end.action !== undefined ? [] : [end];
      }),
  },
  snapshot: {
    evidence: ['snapshot-taken'],
    judge({ node, upTo, atUs }, { step: { before, after }, facts }) {
      // One step can take several snapshots.
      const isKept = (one: FactOf<'snapshot'>): boolean =>
        one.node === node &&
        one.atUs === atUs &&
        one.upTo >= upTo &&
        one.upTo === after.nodes.get(node)?.snapshot?.index;
      const is = after.nodes.get(node);
      return {
        upTo: listFacts(facts, 'snapshot').some(isKept) && upTo <= (is?.lastApplied ?? 0),
        isNew: (before.nodes.get(node)?.snapshot?.index ?? 0) < upTo,
      };
    },
    listDue: ({ steps }) =>
      steps.filter((step) => step.received?.message.type !== 'install-snapshot' && hasNewSnapshot(step)),
  },
  'snapshot-install': {
    evidence: ['snapshot-installed'],
    judge({ node, leader, upTo }, { step }) {
      const is = step.after.nodes.get(node);
      return {
        leader: isInstall(step) && step.received?.from === leader && step.received.to === node,
        upTo: is?.base.index === upTo && is.log.length === 0 && is.lastApplied === upTo,
      };
    },
    listDue: ({ steps }) => steps.filter(isInstall),
  },
  recovery: {
    evidence: ['action', 'commit-advanced'],
    needsSafety: true,
    judge({ leader, upTo, evidence }, { recording, step, earlier: [restart = step], facts }) {
      const commits = listUpTo(recording.commits, restart);
      const was = step.before.nodes.get(leader);
      return {
        restart: listFacts(facts, 'restart-of-all').some(({ index }) => index === evidence[0]),
        upTo: upTo === commits.length && termIn(was, upTo) === commits.at(-1)?.entry.term,
        leader: was?.role === 'leader' && hasReached(step, leader, upTo),
      };
    },
  },
  configuration: {
    evidence: ['configuration-changed', 'commit-advanced'],
    needsSafety: true,
    judge(
      { leader, entryIndex, from, to, voters, isCommitted },
      { recording: { rules, appends, commits }, step, earlier },
    ) {
      const append = appends.find(
        (one) => one.step === (isCommitted ? earlier[0] : step) && one.entry.index === entryIndex,
      );
      if (append?.entry.type !== 'configuration') return { entryIndex: false };
      const deed = isCommitted ? commits[entryIndex - 1] : append;
      return {
        leader: deed?.step === step && deed.node.id === leader && deed.entry.term === append.entry.term,
        from: isEqual(from, append.step.before.nodes.get(append.node.id)?.configuration),
        to: isEqual(to, append.entry.configuration),
        voters: isEqual(
          voters,
          countVoters(
            rules,
            to,
            membersOf(to).map((id) => ({ id, disk: to.disks?.[id] })),
          ),
        ),
      };
    },
    listDue: ({ appends, commits }) =>
      [...appends, ...commits].filter(({ entry }) => entry.type === 'configuration').map(({ step }) => step),
  },
};

function hasReached({ before, after }: Step, id: string, index: number): boolean {
  return (before.nodes.get(id)?.commitIndex ?? 0) < index && (after.nodes.get(id)?.commitIndex ?? 0) >= index;
}

function countMissed({ commits }: Recording, step: Step, node: NodeState): number {
  return listUpTo(commits, step).filter(
    ({ entry }) => entry.index > node.base.index && termIn(node, entry.index) !== entry.term,
  ).length;
}

/** The entries that running nodes held uncommitted at the arrival, and that the node has got since. */
function countUncommitted({ commits }: Recording, arrival: Step, step: Step, returned: NodeState): number {
  const upTo = listUpTo(commits, arrival).length;
  const is = step.after.nodes.get(returned.id);
  const holds = ({ index, term }: Entry): boolean =>
    (index < (is?.base.index ?? 0) ? commits[index - 1]?.entry.term : termIn(is, index)) === term;
  const got = listRunning(arrival.after)
    .flatMap(({ log }) => log)
    .filter((entry) => entry.index > upTo && termIn(returned, entry.index) !== entry.term && holds(entry));
  return new Set(got.map(({ index }) => index)).size;
}

/** The end of a log from its first conflict with an append, if the log no longer has it. */
function listDeleted({ received, before, after }: Step): readonly Entry[] {
  if (received?.message.type !== 'append-entries') return [];
  const [was, is] = [before.nodes.get(received.to), after.nodes.get(received.to)];
  const conflict = received.message.entries.find(({ index, term }) => (termIn(was, index) ?? term) !== term);
  if (
    conflict === undefined ||
    termIn(is, conflict.index) === termIn(was, conflict.index) ||
    is?.term !== received.message.term
  ) {
    return [];
  }
  return was?.log.filter(({ index }) => index >= conflict.index) ?? [];
}

function hasNewSnapshot({ before, after }: Step): boolean {
  return [...after.nodes.values()].some(
    ({ id, host, snapshot }) => before.nodes.get(id)?.host === host && before.nodes.get(id)?.snapshot !== snapshot,
  );
}

function isInstall(step: Step): boolean {
  const { received, before, after } = step;
  if (received?.message.type !== 'install-snapshot') return false;
  const { lastIndex, lastTerm } = received.message;
  return (
    hasNewSnapshot(step) &&
    after.nodes.get(received.to)?.snapshot?.index === lastIndex &&
    termIn(before.nodes.get(received.to), lastIndex) !== lastTerm
  );
}
