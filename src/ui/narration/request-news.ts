import { neededIn } from '../../base/tally.ts';
import { capitalize, pluralize, shown } from '../../base/text.ts';
import type { ClientReadMode, OperationResult } from '../../kv/command.ts';
import { isCommitted } from '../../timeline/account/copies.ts';
import { isQuorum } from '../../timeline/view/quorum.ts';
import { accountOfRequest, findIdleLeader, type RequestAccount, type Stage } from '../../timeline/account/request.ts';
import type { Situation } from '../../timeline/account/situation.ts';
import { describeResult } from '../../timeline/describe/describe-message.ts';
import { nodesOf } from '../../timeline/view/selectors.ts';
import type { RequestView, View } from '../../timeline/view/view.ts';
import { isFlooded } from '../state/busy.ts';
import { chipLabel, personalOperation } from './followed-writes.ts';
import { cite, type News } from './news.ts';
import { describeCommit, describeCopies, describeDelay } from './request-words.ts';

export function tellOverwrite(view: View): News | undefined {
  const atUs = Math.max(...nodesOf(view).map(({ overwritten }) => overwritten.last()?.atUs ?? -1));
  const node = nodesOf(view).find(({ overwritten }) => overwritten.last()?.atUs === atUs);
  if (node === undefined) return undefined;
  const entries = node.overwritten.filter((one) => one.atUs === atUs).map(({ entry }) => entry);
  const write = entries.map(personalOperation).find((operation) => operation !== undefined && operation.type !== 'get');
  const what = write === undefined ? pluralize(entries.size, 'entry', 'entries') : chipLabel(write);
  return {
    atUs,
    text: entries.some((entry) => isCommitted(view, entry))
      ? `${node.id} drops its copy of ${what}, because an old leader sends other entries. The commit did not count on that copy.`
      : `${node.id} drops ${write === undefined ? `${what} without a commit` : `its uncommitted copy of ${what}`}, and takes the leader’s entries.`,
    why: cite('overwrite-conflict'),
  };
}

/** Tells the story of the latest request. */
export function tellRequest(situation: Situation): News | undefined {
  const { view } = situation;
  const request = view.requests.last();
  if (request === undefined) return undefined;
  if (isFlooded(view)) {
    const text = 'Requests arrive faster than one can follow. The leader copies each write to the others.';
    return { atUs: request.submittedUs, text, why: cite('pipelining', 'commit-majority') };
  }
  const { operation, outcome, submittedUs, endedUs = submittedUs } = request;
  const label = chipLabel(operation);
  if (outcome?.type === 'failed') {
    return {
      atUs: endedUs,
      text: `${label} failed, and changed nothing.`,
      why: [capitalize(outcome.reason).replace(/\.?$/, '.')],
    };
  }
  const idle = findIdleLeader(situation, request);
  if (idle !== undefined) {
    const text = `The read waits for a write: without a no-op, ${idle} has committed nothing in its term.`;
    return { atUs: submittedUs, text, why: cite('read-own-term', 'leader-no-op') };
  }
  if (operation.type === 'get') return tellRead(request, operation.mode ?? situation.config.reads);
  const account = accountOfRequest(situation, request);
  const { resend, stage } = account;
  if (resend === undefined || outcome?.type === 'unknown') return tellWrite(situation, request, account, label);
  const { from, to, isTaken, cause } = resend;
  const reason = {
    'no-answer': `${from} did not answer, so you`,
    'leadership-lost': `${from} lost its leadership, so you`,
    unknown: 'You',
  };
  // The first attempt is the news while its entry is stuck on the node that took it.
  const isStuck = stage.type === 'logged' && stage.node === from && (stage.need === 'reach' || stage.need === 'leader');
  const { atUs, text, why } = tellWrite(situation, request, account, isStuck ? label : 'it');
  // The client also tries followers. Their names would read as the node that commits the write.
  const namesTarget = to !== from && (stage.type === 'logged' ? stage.node === to : isTaken || stage.type === 'sent');
  return {
    atUs: Math.max(atUs, resend.atUs),
    text: isStuck
      ? `${text} You ${cause === 'no-answer' ? 'got no answer, and ' : ''}sent it again.`
      : `${reason[cause ?? 'unknown']} sent ${label} again${namesTarget ? ` to ${to}` : ''}. ${text}`,
    why: [
      ...why,
      'A client numbers its commands. If one reaches the log twice, only its first entry has an effect (§8).',
    ],
  };
}

function tellWrite(situation: Situation, request: RequestView, account: RequestAccount, label: string): News {
  const { operation, outcome, submittedUs, endedUs = submittedUs } = request;
  const { stage, entry } = account;
  const subject = label === 'it' ? 'It' : label;
  const rule = cite('commit-majority');
  if (outcome?.type === 'committed') {
    const { result, index } = outcome;
    const text = result.type === 'ok' ? describeCommit(account) : describeRefusal(operation.key, result);
    return { atUs: endedUs, text: `${subject} ${text}`, why: [`It is entry ${index} of the log.`, ...rule] };
  }
  switch (stage.type) {
    case 'committed':
      return {
        atUs: submittedUs,
        text: `${subject} is committed.${stage.isReplyInFlight ? ' The reply is on its way.' : ' You have no reply yet.'}`,
        why: rule,
      };
    case 'logged':
      return { atUs: submittedUs, ...tellLogged(situation, stage, account, label, subject) };
    case 'abandoned':
      return {
        // If its entry was overwritten since, that says more.
        atUs: entry === undefined && stage.fate === 'overwritten' ? submittedUs : endedUs,
        text: `${subject} got no answer in time, so you cannot know whether it was written.`,
        why: [
          'A write succeeds when its entry is committed and applied. Without an answer its outcome is unknown (§8).',
        ],
      };
    default: {
      const delay = stage.type === 'sent' ? describeDelay(stage) : undefined;
      return {
        atUs: submittedUs,
        text: `${subject} ${delay ?? `is on its way to ${operation.node ?? 'the leader'}`}.`,
        why: ['Clients send writes to the leader. A node that does not lead names the leader (§8).'],
      };
    }
  }
}

function describeRefusal(key: string, result: Exclude<OperationResult, { readonly type: 'ok' }>): string {
  if (result.type !== 'mismatch') return `changed nothing. ${result.message}`;
  return `changed nothing, because ${shown(key)} ${result.actual === undefined ? 'does not exist' : `is ${shown(result.actual)}`}.`;
}

function tellLogged(
  { origin }: Situation,
  { node, need }: Extract<Stage, { readonly type: 'logged' }>,
  { copies }: RequestAccount,
  label: string,
  subject: string,
): Omit<News, 'atUs'> {
  const why = cite('log-matches', 'commit-majority');
  switch (need) {
    case 'reach': {
      const verb = origin === 'program' ? 'must not' : 'cannot';
      const cause = isQuorum(copies)
        ? 'a majority has it, but too few replies reach the leader'
        : `it has ${describeCopies(copies)}`;
      return {
        text: `${node} took ${label}, but ${verb} commit it: ${cause}.`,
        why: cite('commit-majority', 'overwrite-conflict'),
      };
    }
    case 'own-term':
      return {
        text: `${subject} is on a majority, but from an earlier term. It commits only with an entry of the leader’s own term.`,
        why: ['A later leader can still overwrite an entry of an earlier term that a majority has (§5.4.2, Figure 8).'],
      };
    case 'copies-and-own-term':
      return {
        text: `${subject} is from an earlier term. It commits only with an entry of ${node}’s own term.`,
        why: ['A leader never commits an entry of an earlier term by counting its copies (§5.4.2, Figure 8).'],
      };
    case 'leader':
      return {
        text: `${node} took ${label}, but no leader with a majority has it now.`,
        why: cite('overwrite-conflict'),
      };
    case 'lease':
      return {
        text: `${subject} is on a majority. ${node} commits nothing until the lease of the previous leader has ended.`,
        why,
      };
    case 'replies':
      return { text: `${subject} is on a majority. ${node} commits it when their replies arrive.`, why };
    case 'copies': {
      const [tally] = copies;
      if (copies.length === 1 && tally?.voters === 1) {
        return { text: `${node} is the only voter, so it commits ${label} once it has stored it.`, why };
      }
      const enough =
        tally === undefined || copies.length > 1
          ? 'both majorities have'
          : `${neededIn(tally)} of ${tally.voters} nodes have`;
      return {
        text: `${node} copies ${label} to the others. It can commit when ${enough} it${origin === 'program' ? '' : ' on disk'}.`,
        why,
      };
    }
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

function tellRead(
  { operation: { key }, outcome, submittedUs, endedUs = submittedUs }: RequestView,
  mode: ClientReadMode | undefined,
): News {
  const why = explainRead(outcome?.type === 'committed' ? outcome.via : mode);
  if (outcome?.type !== 'committed') {
    return {
      atUs: endedUs,
      text: outcome === undefined ? `You ask for ${shown(key)}.` : `The read of ${shown(key)} got no answer in time.`,
      why,
    };
  }
  const { result, via } = outcome;
  const answer =
    result.type !== 'ok'
      ? `${capitalize(describeResult(result))}.`
      : result.value === undefined
        ? `${shown(key)} has no value.`
        : `${shown(key)} is ${shown(result.value)}.`;
  if (via === 'stale') {
    return { atUs: endedUs, text: `${answer} One node answered alone, so that may be out of date.`, why };
  }
  return { atUs: endedUs, text: `You read: ${answer}`, why };
}
