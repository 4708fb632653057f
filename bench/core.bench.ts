import type { RaftConfig } from '../src/core/raft/config.ts';
import type { Entry } from '../src/core/raft/types.ts';
import { Cluster, MAX_PROPOSALS } from './core-cluster.ts';
import { createStore, reportProposals } from './snapshot.bench.ts';
import { buildGoProgram } from './go-program.ts';
import { median, reportRange, type Report } from './report.ts';

const cases = [3, 5].flatMap((members) => [1, 64].map((batch) => ({ members, batch })));

const PROPOSALS = 50_000;
const ROUNDS = 15;

/** The lengths of the compared logs before the first proposal. */
const SHORT_LOG = 1_000;
const LONG_LOG = 1_000_000;
const LOG_ROUNDS = 7;

/**
 * Measures the time per proposal, from the leader's log until every node has applied it. All nodes run in one thread, with
 * storage in memory and messages as function calls. Reports the median of several rounds, each on a new cluster.
 */
export async function run(report: Report): Promise<void> {
  const rawNode = await buildGoProgram('rawnode');
  for (const { members, batch } of cases) {
    const name = `${members} nodes, ${batch} at a time`;
    await measureCase(
      report,
      name,
      () => playRound(members, batch, { pipelining: true }),
      () => rawNode?.(members, batch, PROPOSALS),
    );
    const plain = Array.from({ length: ROUNDS }, () => playRound(members, batch, { pipelining: false }).us);
    report(`${name}, without pipelining`, median(plain), 'us/proposal');
  }
  compareLogs(report);
  reportProposals(createStore(), report);
}

/** The cost of one proposal. */
interface Round {
  readonly us: number;
  readonly messages: number;
}

/** Our core and etcd's RawNode take turns. Without etcd there is no ratio. */
async function measureCase(
  report: Report,
  name: string,
  playOurs: () => Round,
  playEtcd: () => Promise<readonly number[]> | undefined,
): Promise<void> {
  const [ours, theirs, ratios]: [Round[], Round[], number[]] = [[], [], []];
  playOurs();
  for (let round = 0; round < ROUNDS; round++) {
    const own = playOurs();
    ours.push(own);
    const [us, messages] = (await playEtcd()) ?? [];
    if (us === undefined || messages === undefined) continue;
    theirs.push({ us, messages });
    ratios.push(own.us / us);
  }
  reportRounds(report, name, ours);
  if (theirs.length === 0) return;
  reportRounds(report, `${name}, etcd`, theirs);
  reportRange(report, `${name}, of the time of etcd`, ratios, 'ratio');
}

function reportRounds(report: Report, name: string, rounds: readonly Round[]): void {
  reportRange(
    report,
    name,
    rounds.map(({ us }) => us),
    'us/proposal',
  );
  report(`${name}, messages`, median(rounds.map(({ messages }) => messages)), 'messages/proposal');
}

/** Throws if a node did not apply exactly the proposals, in order. */
function playRound(members: number, batch: number, config: Partial<RaftConfig>, log: readonly Entry[] = []): Round {
  const proposals = Math.min(PROPOSALS, MAX_PROPOSALS);
  const cluster = new Cluster(members, config, log);
  const leader = cluster.elect();
  // The first batch is not timed, because it makes the array of a long initial log grow once.
  cluster.propose(leader, 0, batch);
  cluster.deliverAll();
  const before = cluster.sent;
  const start = performance.now();
  for (let proposed = batch; proposed < proposals; proposed += batch) {
    cluster.propose(leader, proposed, Math.min(batch, proposals - proposed));
    cluster.deliverAll();
  }
  cluster.sendHeartbeat(leader);
  cluster.deliverAll();
  const elapsedMs = performance.now() - start;
  cluster.verify(proposals);
  const timed = proposals - batch;
  return { us: (elapsedMs * 1_000) / timed, messages: (cluster.sent - before) / timed };
}

/**
 * Compares the cost of a proposal after a long and after a short log, alternately, so that both have the same machine. Also
 * reports the memory of a log entry without its command.
 */
function compareLogs(report: Report): void {
  const long = logOf(LONG_LOG);
  const short = long.slice(0, SHORT_LOG);
  const figures: { readonly short: number; readonly long: number }[] = [];
  for (let round = 0; round < LOG_ROUNDS; round++) {
    figures.push({ short: playRound(3, 1, {}, short).us, long: playRound(3, 1, {}, long).us });
  }
  const [shortUs, longUs] = [median(figures.map((one) => one.short)), median(figures.map((one) => one.long))];
  const ratio = median(figures.map((one) => one.long / one.short));
  report('log of 1,000,000 against 1,000 entries', Number(ratio.toFixed(3)), 'times the cost of a proposal');
  console.error(`  behind 1,000 entries ${shortUs.toFixed(2)} us, behind 1,000,000 ${longUs.toFixed(2)} us`);
  report('memory of a log of 1,000,000 entries', bytesPerEntry(long), 'bytes/entry');
}

function logOf(length: number): Entry[] {
  return Array.from({ length }, (_, position): Entry => ({ type: 'no-op', index: position + 1, term: 1 }));
}

/** The memory of the log's array and of its entries, per entry. */
function bytesPerEntry(shared: readonly Entry[]): number {
  const heap = (): number => {
    globalThis.gc?.();
    return process.memoryUsage().heapUsed;
  };
  const before = heap();
  const own = logOf(shared.length);
  const cluster = new Cluster(1, {}, own);
  cluster.elect();
  const after = heap();
  // This use keeps both alive until here.
  if (own.length !== shared.length || cluster.sent > 0) throw new Error('One node alone sends nothing.');
  return Math.round((after - before) / shared.length);
}
