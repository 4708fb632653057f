import type { LogPlace, NodeId } from '../../../core/raft/types.ts';
import { termAt } from '../program/node-state.ts';
import { commandIn, type Rpc } from '../program/rpc.ts';
import { rpcIn, type Send, sendsOf, snapshotIn, type Step } from '../program/step.ts';
import type { Finding } from './exam-rules.ts';
import { nameEntry } from './known-entries.ts';
import { placed } from './places.ts';
import { withOtherCause } from './usual-cause.ts';

/** A leader, and a follower that applies no new write. */
export interface StuckFollower {
  readonly leader: NodeId;
  readonly node: NodeId;
  /** All steps of the run. */
  readonly history: readonly Step[];
  /** The steps since the faults ended. */
  readonly steps: readonly Step[];
  /** The messages in the later half of those steps. */
  readonly sends: readonly Send[];
  /** The new writes. */
  readonly commands: ReadonlySet<string>;
}

const isRefusal = ({ rpc }: Send): boolean => rpc.kind === 'append-reply' && !rpc.isSuccess;
const hasEntries = (rpc: Rpc | undefined): boolean => rpc?.kind === 'append' && rpc.entries.length > 0;

/**
 * Says why the follower does not get the writes. Undefined if it has them.
 *
 * Either side can cause the same loop: a leader also repeats its snapshot if the follower refuses the entries after it. So the follower
 * is blamed only if it refuses what fits the log that it has shown. The leader is blamed only if it repeats a refused request or an
 * installed snapshot. Any other loop is described without a culprit.
 */
export function explainFollower(stuck: StuckFollower): Finding | undefined {
  const { steps, sends, leader, node, commands } = stuck;
  const requests = sends.filter(({ from, to }) => from === leader && to === node).map(({ rpc }) => rpc);
  const replies = sends.filter(
    ({ from, to, rpc }) => from === node && to === leader && rpc.kind !== 'vote' && rpc.kind !== 'pre-vote',
  );
  if (requests.length === 0) {
    return { rule: 'no-heartbeats', node: leader, what: `${leader} leads, but sends nothing to ${node}.` };
  }
  if (replies.length === 0) {
    const name = requests.some(({ kind }) => kind === 'snapshot') ? 'InstallSnapshot' : 'AppendEntries';
    return { rule: 'no-answer', node, what: `${leader} sends ${name}, and ${node} never answers.` };
  }
  const hasWrite = (rpc: Rpc | undefined): boolean =>
    rpc?.kind === 'append' && rpc.entries.some((entry) => commands.has(commandIn(entry) ?? ''));
  if (replies.some((reply) => hasWrite(reply.request) && !isRefusal(reply))) return undefined;
  const loop =
    findWrongRefusal(stuck, replies) ?? findLoopInSnapshot(stuck, replies) ?? explainLoop(stuck, requests, replies);
  if (loop !== undefined || steps.flatMap(sendsOf).some(({ to, rpc }) => to === node && hasWrite(rpc))) return loop;
  const what = `${leader} leads and gets a write, but never sends it to ${node}.`;
  return { rule: 'never-replicates', node: leader, what };
}

/** Some correct nodes refuse each heartbeat, or a request that begins inside their snapshot. Neither counts. */
function findWrongRefusal({ steps, node }: StuckFollower, replies: readonly Send[]): Finding | undefined {
  const own = steps.filter((step) => step.node === node);
  const refusals = new Set(replies.filter(isRefusal));
  for (const step of own) {
    for (const { rpc, request, at } of sendsOf(step).filter((send) => refusals.has(send))) {
      const prev = request?.kind === 'append' && request.term === rpc.term ? request.prev : undefined;
      if (prev === undefined || !hasEntries(request)) continue;
      // A late refusal can date from the arrival of its request.
      const arrival = rpcIn(step) === request ? step : own.find((other) => rpcIn(other) === request);
      if (arrival === undefined) continue;
      const { log, commit } = arrival.before;
      const isInstalled = commit === prev.index && own.some((other) => isSnapshotUpTo(rpcIn(other), prev));
      if (!isInstalled && (prev.index < commit || termAt(log, prev.index) !== prev.term)) continue;
      const isReported = arrival.reported.log !== undefined;
      const proof =
        isInstalled || log.base.index === prev.index
          ? 'its snapshot ends with'
          : isReported
            ? 'its log has'
            : 'its earlier messages imply';
      const what =
        prev.index === 0
          ? `${node} refuses AppendEntries that begins with the first entry, although that fits every log.`
          : `${node} refuses AppendEntries that follows ${nameEntry(prev)}, although ${proof} that entry.`;
      const found = placed({ rule: 'refuses-matching-entries', node, what }, at ?? step.at);
      return isReported || isInstalled || prev.index <= commit
        ? found
        : withOtherCause(found, 'the node has never stored that entry, or has deleted it since');
    }
  }
  return undefined;
}

/** Going back cannot end this loop. Either side can end it by going forward, so the finding names no line. */
function findLoopInSnapshot({ history, leader, node }: StuckFollower, replies: readonly Send[]): Finding | undefined {
  const refusals = replies.filter(isRefusal);
  const [first] = refusals;
  if (first === undefined || replies.some((reply) => hasEntries(reply.request) && !isRefusal(reply))) return undefined;
  const own = history.filter((step) => step.node === node);
  const end = own
    .slice(
      0,
      own.findIndex(({ outputs }) => outputs.includes(first)),
    )
    .reduce(snapshotEndAfter, 0);
  const isInside = ({ request }: Send): boolean => request?.kind === 'append' && (request.prev?.index ?? end) < end;
  if (!refusals.every(isInside)) return undefined;
  const what = `${node} has a snapshot up to entry ${end}, and refuses AppendEntries whose prevLogIndex is lower. ${leader} keeps sending such requests.`;
  return { rule: 'stuck-inside-snapshot', node, what };
}

function snapshotEndAfter(end: number, step: Step): number {
  const restored = step.outputs.flatMap((output) => (output.type === 'restore' ? [output.index] : []));
  const kept = step.input.type === 'start' ? 0 : end;
  return step.reported.log?.base.index ?? Math.max(kept, snapshotIn(step)?.index ?? 0, ...restored);
}

function isSnapshotUpTo(rpc: Rpc | undefined, { index, term }: LogPlace): boolean {
  return rpc?.kind === 'snapshot' && rpc.last.index === index && rpc.last.term === term;
}

function explainLoop(stuck: StuckFollower, requests: readonly Rpc[], replies: readonly Send[]): Finding | undefined {
  const { leader, node, steps } = stuck;
  const snapshots = requests.flatMap((rpc) => (rpc.kind === 'snapshot' ? [rpc.last.index] : []));
  const isRefusing = replies.some(isRefusal);
  const unexplained = (sign: string): Finding => ({
    rule: 'never-catches-up',
    node,
    what: `${node} never catches up with ${leader}: ${sign}. The messages do not show which of the two is wrong.`,
  });
  if (snapshots.length > 1) {
    if (isRefusing) return unexplained('it gets a snapshot again and again, and refuses AppendEntries');
    const index = Math.max(...snapshots);
    const isCovered = ({ after, outputs }: Step): boolean =>
      after.commit >= index || outputs.some((output) => output.type === 'restore' && output.index >= index);
    if (!steps.some((step) => step.node === node && isCovered(step))) {
      return unexplained('it gets a snapshot again and again, which never reaches its service');
    }
    const what = `${leader} sends its snapshot to ${node} again and again, although ${node} has committed all entries in it.`;
    return { rule: 'never-sends-snapshot', node: leader, what };
  }
  if (!isRefusing) return undefined;
  const refused = replies.filter(isRefusal).flatMap(({ request }) => request ?? []);
  const tried = refused.length > 0 ? refused : requests;
  const [index, other] = new Set(tried.flatMap((rpc) => (rpc.kind === 'append' ? (rpc.prev?.index ?? []) : [])));
  const takesEntries = replies.some((reply) => hasEntries(reply.request) && !isRefusal(reply));
  if (index === undefined || index === 0 || other !== undefined || takesEntries) {
    return unexplained('it refuses AppendEntries again and again');
  }
  const what = `${node} refuses AppendEntries after entry ${index} again and again, and ${leader} keeps sending it.`;
  return { rule: 'never-backs-off', node: leader, what };
}
