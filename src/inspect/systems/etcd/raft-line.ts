/** The end of a log, as the lines about votes tell it. */
export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** A line in which a member tells about its Raft state. Members have their IDs, in hexadecimal digits, as names. */
export type RaftLine = { readonly member: string; readonly term: number } & (
  | ({ readonly type: 'started'; readonly commit: number } & LogEnd)
  | { readonly type: 'role'; readonly role: 'follower' | 'pre-candidate' | 'candidate' | 'leader' }
  | { readonly type: 'vote-requested'; readonly isPreVote: boolean; readonly to: string; readonly log: LogEnd }
  | {
      readonly type: 'vote-answered';
      readonly isPreVote: boolean;
      readonly candidate: string;
      readonly granted: boolean;
      readonly log: LogEnd;
      readonly candidateLog: LogEnd;
    }
  | { readonly type: 'vote-counted'; readonly isPreVote: boolean; readonly from: string; readonly granted: boolean }
  /** `leader` is undefined if the member has lost its leader. */
  | { readonly type: 'leader'; readonly leader: string | undefined }
);

const ID = '([0-9a-f]{1,16})';
const LOG = String.raw`\[logterm: (\d+), index: (\d+)`;
const TERM = String.raw`at term (\d+)`;
const STARTED = new RegExp(
  String.raw`\bnewRaft ${ID} \[peers:.*?\bterm: (\d+)(?:, commit: (\d+), .*?lastindex: (\d+), lastterm: (\d+))?`,
);
const ROLE = new RegExp(String.raw`\b${ID} became (follower|pre-candidate|candidate|leader) ${TERM}`);
const REQUESTED = new RegExp(String.raw`\b${ID} ${LOG}\] sent (?:Msg(Pre)?Vote|vote) request to ${ID} ${TERM}`);
const ANSWERED = new RegExp(
  String.raw`\b${ID} ${LOG}, vote: [0-9a-f]+\] (cast|rejected) Msg(Pre)?Vote (?:for|from) ${ID} ${LOG}\] ${TERM}`,
);
const COUNTED = new RegExp(String.raw`\b${ID} received Msg(Pre)?VoteResp (rejection )?from ${ID} ${TERM}`);
const LEADER_CHANGE = new RegExp(
  String.raw`raft\.node: ${ID} (elected|changed|lost) leader (?:from ${ID} to )?${ID} ${TERM}`,
);

/** Reads a line of etcd or Docker Swarm. Undefined if it tells nothing about votes, roles or leaders. */
export function parseRaftLine(line: string): RaftLine | undefined {
  if (!/became |Msg(?:Pre)?Vote|vote request|newRaft|raft\.node/.test(line)) return undefined;
  const started = STARTED.exec(line);
  if (started !== null) {
    // Pasted lines can be cut off.
    const [, member = '', term, commit = 0, lastIndex = 0, lastTerm = 0] = started;
    const log = { lastIndex: Number(lastIndex), lastTerm: Number(lastTerm) };
    return { type: 'started', member, term: Number(term), commit: Number(commit), ...log };
  }
  const changed = ROLE.exec(line);
  if (changed !== null) {
    const [, member = '', name, term] = changed;
    const role = roles.find((one) => one === name) ?? 'follower';
    return { type: 'role', member, term: Number(term), role };
  }
  const requested = REQUESTED.exec(line);
  if (requested !== null) {
    const [, member = '', lastTerm, lastIndex, pre, to = '', term] = requested;
    const log = { lastIndex: Number(lastIndex), lastTerm: Number(lastTerm) };
    return { type: 'vote-requested', member, term: Number(term), isPreVote: pre !== undefined, to, log };
  }
  const answered = ANSWERED.exec(line);
  if (answered !== null) {
    const [, member = '', lastTerm, lastIndex, answer, pre, candidate = '', theirTerm, theirIndex, term] = answered;
    return {
      type: 'vote-answered',
      member,
      term: Number(term),
      isPreVote: pre !== undefined,
      candidate,
      granted: answer === 'cast',
      log: { lastIndex: Number(lastIndex), lastTerm: Number(lastTerm) },
      candidateLog: { lastIndex: Number(theirIndex), lastTerm: Number(theirTerm) },
    };
  }
  const counted = COUNTED.exec(line);
  if (counted !== null) {
    const [, member = '', pre, rejection, from = '', term] = counted;
    const granted = rejection === undefined;
    return { type: 'vote-counted', member, term: Number(term), isPreVote: pre !== undefined, from, granted };
  }
  const found = LEADER_CHANGE.exec(line);
  if (found === null) return undefined;
  const [, member = '', what, , leader, term] = found;
  return { type: 'leader', member, term: Number(term), leader: what === 'lost' ? undefined : leader };
}

const roles = ['follower', 'pre-candidate', 'candidate', 'leader'] as const;
