import { checks } from '../../../src/exam/core/checks.ts';
import { Director } from '../../../src/exam/core/director.ts';
import { examine } from '../../../src/exam/core/exam.ts';
import { Clients } from '../../../src/exam/core/maelstrom/clients.ts';
import { judgeClients } from '../../../src/exam/core/maelstrom/judge-clients.ts';
import { Recording } from '../../../src/exam/core/maelstrom/recording.ts';
import { Dialect } from '../../../src/exam/core/program/dialect.ts';
import { MAX_EFFECTS, type Program } from '../../../src/exam/core/program/protocol.ts';
import type { ExamRuleId } from '../../../src/exam/core/rules/exam-rules.ts';
import { elect, restart } from '../../../src/exam/core/scenarios/moves.ts';
import { scenarioConfig } from '../../../src/exam/core/subject.ts';
import { untilEnded } from '../../../src/exam/core/trial.ts';
import { RoundCounter } from '../../../src/exam/sandbox/loop-guard.ts';
import type { NodeId } from '../../../src/core/raft/types.ts';
import { edited, type Edits, programOf } from '../subjects.ts';
import { savesItsRole } from '../variations.ts';
import { nodes } from './steps.ts';

/** A mistake that neither the referee nor a stall shows. */
interface PlayCase {
  readonly rule: ExamRuleId;
  readonly mistake: string;
  /** Plays with or without the mistake, and returns what the exam finds. */
  readonly play: (isWrong: boolean) => string | undefined;
}

const ELECTION_MS = 300;

/** Plays three nodes of the program, and returns the rule that they break. */
function judge(program: Program, direct = (director: Director): void => director.wait(1_000)): ExamRuleId | undefined {
  const subject = {
    program,
    dialect: new Dialect({}, { log: 0, vote: 0, apply: 0 }),
    electionMs: ELECTION_MS,
    heartbeatMs: 50,
    reportsLog: true,
    isPartial: false,
    has: { elections: true, replication: true, crashes: true, snapshots: true, random: true },
  };
  const director = new Director({ subject, seed: 1, config: scenarioConfig(subject, 3), isJudged: true });
  untilEnded(() => direct(director));
  return (director.play.finding ?? director.play.warnings[0])?.rule;
}

function answering(answer: (node: NodeId) => string): Program {
  return { step: (node) => ({ answer: answer(node), prints: [] }) };
}

/** Each node gives its answers in order, beginning at its start. After them it does nothing. */
function scripted(answers: Readonly<Record<NodeId, object[]>>): Program {
  return answering((node) => JSON.stringify(answers[node]?.shift() ?? {}));
}

function sending(to: NodeId, body: object, state?: object): object {
  return { do: [{ send: { to, body } }], state };
}

/** n1 leads after n2 has sent it that reply. */
export function leadAfter(reply: object): ExamRuleId | undefined {
  const asks = sending('n2', { type: 'RequestVote', term: 1 }, { term: 1, role: 'candidate' });
  return judge(scripted({ n1: [asks, { state: { term: 1, role: 'leader' } }], n2: [{}, sending('n1', reply)] }));
}

/** All nodes ask for votes at that time, and the play ends for split votes. */
export function splitAt(wakeAt: number): ExamRuleId | undefined {
  const asks = (to: NodeId): object[] => [{ wakeAt }, sending(to, { type: 'RequestVote', term: 1 })];
  return judge(scripted({ n1: asks('n2'), n2: asks('n3'), n3: asks('n1') }), (director) => {
    director.wait(1_000);
    director.play.fail({ rule: 'split-votes', node: 'n1', what: 'The votes are split.' });
  });
}

/** n1 commits x=1 with n2. Then n2 may vote for n3, whose RequestVote does not say where its log ends. */
function electWithoutEntry(isGranted: boolean): Program {
  const log = [{ term: 1, command: 'x=1' }];
  const append = { type: 'AppendEntries', term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: log };
  return scripted({
    n1: [
      sending('n2', { type: 'RequestVote', term: 1 }, { term: 1, role: 'candidate', log: [] }),
      sending('n2', append, { term: 1, role: 'leader', log }),
      { state: { term: 1, role: 'leader', log, commit: 1 } },
    ],
    n2: [
      { state: { log: [] } },
      sending('n1', { term: 1, voteGranted: true }, { term: 1, log: [] }),
      sending('n1', { term: 1, success: true }, { term: 1, log }),
      sending('n3', { term: 2, voteGranted: isGranted }, { term: 2, log }),
    ],
    n3: [
      { wakeAt: 500, state: { log: [] } },
      sending('n2', { type: 'RequestVote', term: 2 }, { term: 2, role: 'candidate', log: [] }),
      { state: { term: 2, role: isGranted ? 'leader' : 'candidate', log: [] } },
    ],
  });
}

function judgeCalm(edits: Edits, scenario = 'keeps-its-leader'): ExamRuleId | undefined {
  return judge(programOf(edited(edits)), checks.find(({ id }) => id === scenario)?.scenario?.play);
}

/** The play fails with that rule. Returns another rule if the unexported field is named in its place. */
function failWithField(field: string, rule: ExamRuleId): ExamRuleId | undefined {
  const named = judge(scripted({ n1: [{ do: [{ flaw: 'unexported-field', field }] }] }), (director) => {
    director.wait(1);
    director.play.fail({ rule, node: 'n1', what: 'It fails.' });
  });
  return named === rule ? undefined : named;
}

const follows = "follow(): void { this.role = 'follower';";

export const playCases: readonly PlayCase[] = [
  {
    rule: 'leader-lacks-entry',
    mistake: 'a node without a committed entry is elected',
    play: (isWrong) => judge(electWithoutEntry(isWrong)),
  },
  {
    rule: 'no-heartbeats',
    mistake: 'a follower times out long after the last heartbeat',
    play: (isWrong) => judgeCalm(isWrong ? [['HEARTBEAT_MS = 50', 'HEARTBEAT_MS = 500']] : []),
  },
  {
    rule: 'timer-not-reset',
    mistake: 'a follower times out just after a heartbeat',
    play: (isWrong) => judgeCalm(isWrong ? [[follows, `${follows} return;`]] : []),
  },
  {
    rule: 'needless-election',
    mistake: 'only the first leader is unseated',
    play: (isWrong) => judgeCalm(isWrong ? [[follows, `${follows} if (this.currentTerm === 1) return;`]] : []),
  },
  {
    rule: 'needless-election',
    mistake: 'the first leader stops its heartbeats to a rival that follows it',
    play: (isWrong) =>
      judgeCalm(
        isWrong
          ? [
              [
                'this.host.setTimer(HEARTBEAT_MS);',
                'this.host.setTimer(this.currentTerm === 1 ? 5_000 : HEARTBEAT_MS);',
              ],
            ]
          : [],
        'candidate-follows',
      ),
  },
  {
    rule: 'leads-after-restart',
    mistake: 'a leader goes on in its term after a crash',
    play: (isWrong) =>
      judge(programOf(edited(isWrong ? savesItsRole : [])), (director) => {
        elect(director, 'n1');
        restart(director, 'n1');
      }),
  },
  {
    rule: 'lost-field-stalls',
    mistake: 'an unexported field explains a stall',
    play: (isWrong) => failWithField(`RequestVoteReply.${isWrong ? 'voteGranted' : 'debugTerm'}`, 'refuses-vote'),
  },
  {
    rule: 'lost-field',
    mistake: 'an unexported field explains a loss',
    play: (isWrong) => failWithField('savedState.vote', isWrong ? 'vote-not-saved' : 'figure-8'),
  },
  {
    rule: 'timer-reset-by-refusal',
    mistake: 'each RequestVote restarts the timer',
    play: (isWrong) => {
      const source = edited(isWrong ? [['const isCurrent =', 'this.resetElectionTimer(); const isCurrent =']] : []);
      return judge(programOf(source), checks.find(({ id }) => id === 'times-out-while-refusing')?.scenario?.play);
    },
  },
  {
    rule: 'deadlock',
    mistake: 'a node waits for a lock while the cluster stalls',
    play: (isWrong) => {
      const rule = judge(
        scripted({ n1: [{ state: isWrong ? { waits: 'It waits for its lock' } : {} }] }),
        (director) => {
          director.wait(ELECTION_MS);
          director.play.fail({ rule: 'no-election', node: 'n1', what: 'No node leads.' });
        },
      );
      return rule === 'no-election' ? undefined : rule;
    },
  },
  {
    rule: 'program-fails',
    mistake: 'a script throws',
    play: (isWrong) => judge(programOf(`export class Raft { constructor() { if (${isWrong}) throw new Error(); } }`)),
  },
  {
    rule: 'program-hangs',
    mistake: 'a guarded loop does not end',
    play: (isWrong) =>
      judge(
        answering(() => {
          const counter = new RoundCounter(() => 0);
          for (let round = 0; round < (isWrong ? 10_000_000 : 10); round += 1) counter.count(1);
          return '{}';
        }),
      ),
  },
  {
    rule: 'program-floods',
    mistake: 'one step has too many effects',
    play: (isWrong) => {
      const effects = Array.from({ length: isWrong ? MAX_EFFECTS + 1 : MAX_EFFECTS }, () => ({ save: 1 }));
      return judge(scripted({ n1: [{ do: effects }] }));
    },
  },
  {
    rule: 'answers-nonsense',
    mistake: 'an answer is not JSON',
    play: (isWrong) => judge(answering(() => (isWrong ? 'Started' : '{}'))),
  },
  {
    rule: 'not-deterministic',
    mistake: 'a node keeps a counter across its starts',
    play: (isWrong) => {
      let steps = 0;
      const program = answering(() => JSON.stringify({ do: [{ save: isWrong ? (steps += 1) : 0 }] }));
      const options = { seed: 1, mapping: {}, checks: [], randomRuns: 0, budgetMs: 1, explained: [] };
      return [...examine(program, options, () => 0)].find((event) => event.type === 'refused')?.reason;
    },
  },
  {
    rule: 'not-linearizable',
    mistake: 'a read misses a write that was acknowledged before it',
    play: (isWrong) => {
      const clients = new Clients(new Recording(nodes, () => 0), () => undefined);
      clients.ask('n1', { type: 'write', key: 1, value: 5 });
      clients.answer('n1', 'c1', { type: 'write_ok' });
      clients.ask('n2', { type: 'read', key: 1 });
      clients.answer('n2', 'c2', { type: 'read_ok', value: isWrong ? null : 5 });
      const verdict = judgeClients(clients);
      return verdict === 'unknown' ? verdict : verdict?.rule;
    },
  },
];
