import { type Answer, type Finding, type GroupAnswer, keyOf } from '../../model/answer.ts';
import type { StoredMember, SystemReader } from '../../model/evidence.ts';
import { clusterStateOf } from './cluster-state.ts';
import { findDoubt, withDoubt } from './doubts.ts';
import { canBeSame, nameOf } from '../../facts/members.ts';
import { type Phrase, say, wordsOf } from '../../model/phrase.ts';
import { explainStop } from './restarts.ts';
import { rules } from './rules.ts';
import { explainSecondFounding, findSecondFounding } from './second-founding.ts';
import type { Trouble } from './trouble.ts';
import { type State, wholeTextOf } from './server-state.ts';
import { when } from './spots.ts';
import type { LoggedServer } from './logged-server.ts';

export interface GroupDiagnosis extends GroupAnswer<Phrase> {
  /** The leader at the end, if the state has one. `label` is its name in the history. A redacted report lacks it. */
  readonly leader?:
    | { readonly label: string | undefined; readonly names: readonly string[]; readonly term: number | undefined }
    | undefined;
}

export interface Diagnosis extends Answer<Phrase> {
  readonly groups: readonly GroupDiagnosis[];
}

const MAX_OTHERS = 5;

interface Findings extends Omit<GroupDiagnosis, 'steps' | 'nextStep'> {
  /** The trouble that needs advice. */
  readonly trouble: Trouble | undefined;
}

/** Applies the rules to the servers of one Raft group. */
export function diagnose(
  { scope, guide }: SystemReader,
  group: string | undefined,
  disks: readonly StoredMember[],
  servers: readonly LoggedServer[],
  hasUnexplainedWarning = false,
): Findings | undefined {
  const again = findSecondFounding(servers, guide?.firstTerm);
  // The terms of the earlier cluster can be higher, but its leaders are past.
  const ended = again?.leftBehind.filter(({ end }) => end.ms < again.founding.election.ms) ?? [];
  const cluster = clusterStateOf(servers.filter((server) => !ended.includes(server)));
  if (cluster === undefined) return undefined;
  const { current } = cluster;
  const inOrder = [...new Set([...current, ...servers])];
  const isAboutCurrent = ({ id, witnesses = [] }: Trouble): boolean =>
    id.startsWith('refused-') && current.some(({ self, outage }) => outage !== undefined && witnesses.includes(self));
  const troubles = Object.values(rules).flatMap((rule) =>
    inOrder.flatMap((server) =>
      rule(server).map((trouble) =>
        current.includes(server) || isAboutCurrent(trouble) ? trouble : { ...trouble, isPast: true },
      ),
    ),
  );
  // It comes first, because the repairs of other troubles take for granted that the majority has the data.
  const founded = again === undefined ? [] : [explainSecondFounding(again)];
  const lasting = [...founded, ...troubles.filter(({ isPast }) => !isPast)];
  const cause = likelyCause(lasting);
  const hasTrouble = lasting.some(({ weight }) => weight !== 'noise');
  const hasDamage = cluster.state.health === 'healthy' && disks.some(({ disk }) => disk.danger !== undefined);
  const isAffected = lasting.some(({ weight, mayBeUnrelated }) => weight !== 'noise' && mayBeUnrelated !== true);
  const known = (isAffected || hasDamage) && cluster.state.health !== 'down' ? 'degraded' : cluster.state.health;
  const doubt = known === 'healthy' ? findDoubt(cluster.state, current) : undefined;
  const health = doubt === undefined ? known : 'unknown';
  const stop = cluster.state.id === 'stopped' ? current[0] && explainStop(current[0]) : undefined;
  const advice = cause ?? lasting.find(({ weight }) => weight === 'symptom') ?? doubt ?? stop;
  const news = advice ?? lasting.find(({ id }) => id === 'short-delays' && !hasUnexplainedWarning);
  const state = withDoubt(withHeadline(cluster.state, news), doubt);
  const headline =
    health === 'healthy'
      ? say`The ${[group === undefined ? 'cluster' : 'group']} looks healthy in these lines: ${state.text}`
      : say`${state.text}${hasDamage && say` But the data files of a member are not safe to start from.`}`;
  const causeLines = new Set(cause?.lines.map(keyOf));
  return {
    group,
    health,
    headline,
    leader: findLeader(state),
    state: {
      id: state.id,
      basis: state.basis,
      text: say`${headline}${state.more}${scope !== undefined && scope.group === group && state.id !== 'unknown' && say` ${[scope.text]}`}${health === 'healthy' && notCompared(disks)}`,
      lines: state.lines.filter((line) => !causeLines.has(keyOf(line))),
    },
    cause,
    trouble: advice,
    avoid: advice?.avoid,
    missing:
      health === 'healthy' ? missingAfterElection(servers) : (doubt?.missing ?? missingFor(state, cause, servers)),
    others: otherFindings(state, cause, [
      // Harmless lines are the question only if nothing else is.
      ...lasting.filter(({ weight }) => weight !== 'noise' || (!hasTrouble && health !== 'down')),
      ...troubles.filter(({ isPast, weight }) => isPast && weight === undefined),
    ]),
  };
}

/** Members with different data can agree on a leader. */
const notCompared = (disks: readonly StoredMember[]): Phrase =>
  say` The data of the members was not compared${disks.length > 1 && say`, apart from their Raft logs`}.`;

function findLeader({ leadership }: State): GroupDiagnosis['leader'] {
  if (leadership === undefined) return undefined;
  const { historyLabel, label, name, host, id, address, alias } = leadership.leader ?? {};
  const names = [label, name, host, id, address, alias].filter((one) => one !== undefined);
  return { label: historyLabel, names, term: leadership.term };
}

/** If the facts tell no state, a known message is the news. */
function withHeadline(state: State, trouble: Trouble | undefined): State {
  if (state.id !== 'unknown' || state.lines.length > 0 || trouble === undefined) return state;
  if (trouble.mayBeUnrelated === true) return state;
  if (trouble.weight === 'noise') {
    return { ...state, text: trouble.text, more: say` ${wholeTextOf(state)}`, lines: trouble.lines };
  }
  return trouble.weight === 'symptom'
    ? { ...state, text: trouble.text, more: [], lines: trouble.lines }
    : { ...state, text: say`The log ends with a known trouble.`, more: say` ${wholeTextOf(state)}` };
}

/** A known message has the meaning of a line, and a rule has the names and numbers in it. */
function likelyCause(lasting: readonly Trouble[]): Trouble | undefined {
  const [cause, ...rest] = lasting.filter(({ weight }) => weight === undefined);
  if (cause === undefined) return undefined;
  const detail = rest.find(
    ({ id, last, basis }) => id !== cause.id && last.message?.id === cause.id && basis === 'seen',
  );
  return detail === undefined ? cause : { ...cause, text: say`${detail.text} ${cause.text}`, lines: detail.lines };
}

function missingFor(state: State, cause: Trouble | undefined, servers: readonly LoggedServer[]): Phrase | undefined {
  const witness = cause?.witnesses?.find(
    (member) =>
      member !== undefined &&
      !servers.some(({ self }) => self === member || (servers.length > 1 && canBeSame(self, member))),
  );
  if (witness !== undefined) return say`The log of ${nameOf(witness)}.`;
  if (cause !== undefined || state.id === 'stopped' || state.id === 'has-leader') return undefined;
  return servers.length === 1 && state.health !== 'unknown'
    ? say`The log of another member, from the same time.`
    : say`More of the log, from before the trouble to its end.`;
}

/** A leader that cannot keep its majority has stepped down within this time. */
const SETTLED_MS = 10_000;

/** An excerpt that ends with an election does not show that the leader lasts. */
function missingAfterElection([server, ...others]: readonly LoggedServer[]): Phrase | undefined {
  if (server?.leadership?.isStart !== true || others.length > 0) return undefined;
  return server.end.ms - server.leadership.spot.ms < SETTLED_MS
    ? say`The lines${when(' after', server.end)}, because the log ends right after the election.`
    : undefined;
}

/** Leaves out what only repeats a line or a sentence. */
function otherFindings(
  state: State,
  cause: Trouble | undefined,
  troubles: readonly Trouble[],
): readonly Finding<Phrase>[] {
  const told = new Set([...(cause?.lines.map(keyOf) ?? []), wordsOf(cause?.text ?? []), cause?.last.message?.id]);
  const others: Finding<Phrase>[] = [];
  for (const { id, text, basis, lines, isPast, last } of troubles) {
    const keys = lines.map(keyOf);
    const isInState =
      lines === state.lines || (state.id === 'no-majority' && id === 'stepped-down-no-majority' && !isPast);
    if (
      isInState ||
      (id === last.message?.id && told.has(id)) ||
      told.has(wordsOf(text)) ||
      keys.every((key) => told.has(key))
    ) {
      continue;
    }
    for (const key of [...keys, wordsOf(text), last.message?.id]) told.add(key);
    others.push({
      id,
      basis,
      text: isPast ? say`Earlier${when(', at', last)}: ${text}` : text,
      lines: lines.slice(0, 1),
    });
    if (others.length === MAX_OTHERS) break;
  }
  return others;
}
