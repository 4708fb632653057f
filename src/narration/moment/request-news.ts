import { capitalize, listed, pluralize, shown } from '../../base/text.ts';
import type { ClientReadMode } from '../../kv/command.ts';
import { inFlightLimit } from '../../raft/config.ts';
import { isCommitted } from '../../timeline/account/copies.ts';
import type { Overwrite } from '../../timeline/account/overwrite.ts';
import { findRedirect } from '../../timeline/account/redirect.ts';
import { isQuorum } from '../../timeline/view/quorum.ts';
import { accountOfRequest, findIdleLeader, type RequestAccount, type Stage } from '../../timeline/account/request.ts';
import { hasBrokenRules, type Situation } from '../../timeline/account/situation.ts';
import type { RequestView } from '../../timeline/view/view.ts';
import { isFlooded } from '../../timeline/view/busy.ts';
import { chipLabel, personalOperation } from '../names/followed-writes.ts';
import { always, type CaptionText, cite, type News } from './news.ts';

// The write box shows how far a request has come, and its result. The caption says who acts, and why.

const TO_THE_LEADER = 'Clients send writes to the leader. A node that does not lead names the leader (§8).';
const ONCE = 'A client numbers its commands. If one reaches the log twice, only its first entry has an effect (§8).';

export function tellOverwrite({ view }: Situation, { node, atUs, entries, lost }: Overwrite): News {
  const why = cite('overwrite-conflict', 'commit-majority');
  const last = lost.at(-1);
  if (last !== undefined) {
    const names = lost
      .filter(({ leader }) => leader === last.leader)
      .map(({ request }) => chipLabel(request.operation));
    const subject = listed(names.length > 2 ? [...names.slice(-1), 'earlier writes'] : names);
    const [verb, object] = names.length === 1 ? ['was', 'it'] : ['were', 'them'];
    // Until a request has its outcome, another attempt can still commit it.
    const isRetried = lost.some(({ request }) => request.outcome === undefined);
    const text = `${subject} ${verb} ${isRetried ? 'overwritten' : 'lost'}, because ${last.leader} was replaced before it could commit ${object}.`;
    return { atUs, text, why, holds: always };
  }
  const write = entries.map(personalOperation).find((operation) => operation !== undefined && operation.type !== 'get');
  const what = write === undefined ? pluralize(entries.length, 'entry', 'entries') : chipLabel(write);
  const text = entries.some((entry) => isCommitted(view, entry))
    ? `${node} dropped a spare copy of ${what}, because an old leader sent other entries.`
    : `${node} replaced its uncommitted copy of ${what} with the leader’s entries.`;
  return { atUs, text, why, holds: always };
}

/** Tells the story of the latest request. */
export function tellRequest(situation: Situation): News | undefined {
  const { view } = situation;
  const request = view.requests.last();
  if (request === undefined) return undefined;
  const { operation, outcome, submittedUs, endedUs: atUs = submittedUs } = request;
  if (isFlooded(view)) {
    const text = 'Requests arrive faster than one can follow.';
    const pipelining = inFlightLimit(situation.config) > 1 && situation.origin !== 'program' ? cite('pipelining') : [];
    return { atUs: submittedUs, text, why: [...pipelining, ...cite('commit-majority')] };
  }
  if (outcome?.type === 'failed') {
    const why = [capitalize(outcome.reason).replace(/\.?$/, '.')];
    return { atUs, text: `${chipLabel(operation)} failed, and changed nothing.`, why, holds: always };
  }
  const idle = findIdleLeader(situation, request);
  if (idle !== undefined) {
    const text = `The read waits for a write: without a no-op, ${idle} has committed nothing in its term.`;
    return { atUs, text, why: cite('read-own-term', 'leader-no-op') };
  }
  if (operation.type === 'get') return { atUs, ...tellRead(situation, request), holds: always };
  const account = accountOfRequest(situation, request);
  const told = tellWrite(situation, request, account);
  const { resend } = account;
  return resend === undefined
    ? { ...told, atUs }
    : { ...told, atUs: Math.max(atUs, resend.atUs), why: [...told.why, ONCE] };
}

function tellWrite(situation: Situation, request: RequestView, account: RequestAccount): CaptionText {
  const { operation, outcome } = request;
  const { stage, resend, entry } = account;
  const label = chipLabel(operation);
  const reason = {
    'no-answer': `${resend?.from} did not answer, so you`,
    'leadership-lost': `${resend?.from} lost its leadership, so you`,
    unknown: 'You',
  };
  const retry = resend && `${reason[resend.cause ?? 'unknown']} sent ${label} again`;
  if (outcome?.type === 'committed') {
    const why = [`It is entry ${outcome.index} of the log.`, ...cite('commit-majority')];
    if (outcome.result.type !== 'ok') {
      const cause = outcome.result.type === 'mismatch' ? 'its comparison failed' : 'the cluster refused it';
      return { text: `${label} changed nothing, because ${cause}.`, why: outcome.index > 0 ? why : [], holds: always };
    }
    const subject = retry === undefined ? label : `${retry}, and it`;
    if (!account.isSafe) return { text: `${subject} entered the committed log.`, why, holds: always };
    const text = `${subject} is safe${retry === undefined ? `: ${nameHolders(account)} it on disk` : ''}.`;
    return { text, why, holds: (later) => accountOfRequest(later, request).isSafe };
  }
  if (stage.type === 'abandoned') {
    return {
      text: `No node confirmed ${label}, so you cannot know whether it was written.`,
      why: ['A write succeeds when its entry is committed and applied. Without an answer its outcome is unknown (§8).'],
      holds: always,
    };
  }
  const obstacle = stage.type === 'logged' ? tellObstacle(situation, stage, account, label) : undefined;
  if (obstacle !== undefined) return obstacle;
  if (retry !== undefined) return { text: `${retry}.`, why: [TO_THE_LEADER], holds: always };
  if (stage.type === 'sent') return tellSent(situation, request, label);
  // The ticks follow the replies, so that one sentence can stay for the whole round.
  const isAnswering = stage.type === 'committed' && stage.isReplyInFlight;
  const author = isAnswering
    ? situation.view.leaderChanges.find(({ term }) => term === entry?.term)?.leader
    : undefined;
  const leader = stage.type === 'logged' ? stage.node : author;
  const why = cite('log-matches', 'commit-majority');
  if (leader === undefined || situation.view.nodes[leader]?.role !== 'leader') {
    return { text: `No reply has told you yet that ${label} is committed.`, why };
  }
  const isAlone = account.copies.length === 1 && account.copies[0]?.voters === 1;
  return {
    text: isAlone
      ? `${leader} is the only voter, so ${label} needs no other copy.`
      : `${leader} copies ${label} to its followers.`,
    why,
  };
}

function nameHolders({ copies }: RequestAccount): string {
  if (copies.length > 1) return 'both majorities have';
  return copies[0]?.voters === 1 ? 'the only voter has' : 'a majority has';
}

function tellSent(situation: Situation, request: RequestView, label: string): CaptionText {
  const why = [TO_THE_LEADER];
  const { node, forwardedTo } = request;
  const redirect = findRedirect(situation, request);
  if (redirect !== undefined) {
    const { from, to } = redirect;
    const holds = ({ view }: Situation): boolean => view.nodes[from]?.leader === to;
    return { text: `${from} is not the leader, so it points you to ${to}.`, why, holds };
  }
  if (forwardedTo !== undefined) {
    return { text: `${node} did not lead, so it passed ${label} on to ${forwardedTo}.`, why, holds: always };
  }
  return { text: `You sent ${label} to ${node ?? 'the cluster'}.`, why, holds: always };
}

/** Undefined if the entry only takes its time. */
function tellObstacle(
  { origin }: Situation,
  { node, need }: Extract<Stage, { readonly type: 'logged' }>,
  { copies }: RequestAccount,
  label: string,
): CaptionText | undefined {
  switch (need) {
    case 'reach': {
      const verb = origin === 'program' ? 'must not' : 'cannot';
      const cause = isQuorum(copies) ? 'too few replies reach it' : 'it reaches no majority';
      return {
        text: `${node} ${verb} commit ${label}, because ${cause}.`,
        why: cite('commit-majority', 'overwrite-conflict'),
      };
    }
    case 'own-term':
    case 'copies-and-own-term':
      return {
        text: `${label} is from an earlier term, so it commits only with a newer entry.`,
        why: [
          'A leader never commits an entry of an earlier term by counting its copies. It commits an entry of its own term first.',
          'A later leader can still overwrite an entry of an earlier term that a majority has (§5.4.2, Figure 8).',
        ],
      };
    case 'leader':
      return {
        text: `${node} took ${label}, but no leader with a majority has it now.`,
        why: cite('overwrite-conflict'),
      };
    case 'lease':
      return { text: `${node} cannot commit ${label} until the previous leader’s lease ends.`, why: cite('lease') };
    case 'replies':
    case 'copies':
      return undefined;
  }
}

function explainRead(mode: ClientReadMode | undefined): News['why'] {
  if (mode === 'lease') return cite('lease');
  return [
    mode === 'stale'
      ? 'A stale read skips the check with a majority. The node answers from its own data, which can lack committed writes (§8).'
      : 'A read must see every write that was committed before it, so the leader first confirms that it still leads (§8).',
  ];
}

function tellRead(situation: Situation, { operation, outcome, node }: RequestView): CaptionText {
  const mode = (operation.type === 'get' ? operation.mode : undefined) ?? situation.config.reads;
  const why = explainRead(outcome?.type === 'committed' ? outcome.via : mode);
  const key = shown(operation.key);
  if (outcome?.type !== 'committed') {
    return { text: outcome === undefined ? `You asked for ${key}.` : `The read of ${key} got no answer in time.`, why };
  }
  if (outcome.result.type !== 'ok') return { text: `The cluster refused the read of ${key}.`, why };
  if (outcome.via === 'stale') {
    return { text: `You read ${key} from ${node ?? 'one node'}, which asked no other node.`, why };
  }
  if (situation.origin === 'program' || hasBrokenRules(situation)) return { text: `You read ${key}.`, why };
  const way = {
    log: 'through the log, in order with the writes',
    'read-index': 'after a majority confirmed the leader',
    follower: 'from a follower, which first asked the leader what is committed',
    lease: 'under the leader’s lease, without asking a majority',
  };
  return { text: `You read ${key} ${way[outcome.via ?? 'log']}.`, why };
}
