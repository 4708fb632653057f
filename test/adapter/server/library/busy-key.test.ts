import { setImmediate as settle } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WriteOrder } from '../../../../src/adapter/server/library/write-order.ts';
import { AsyncClient } from '../../../../src/adapter/server/node/async-client.ts';
import type { ClientReply, RequestOutcome } from '../../../../src/core/kv/client-message.ts';
import { Pacer } from '../../../../src/core/kv/pacer.ts';
import { type Random, seededRandom } from '../../../core/check/linearizability/seeded-random.ts';
import { listSeeds } from '../../../support/scale.ts';

// A program writes one key at a fixed rate through the real queue and clerk, in virtual time. Only the cluster is a model.

/** The interval of the clerk's timer. All durations are multiples of it. */
const STEP_MS = 10;
const ATTEMPT_TIMEOUT_MS = 1_000;
const BUSY_KEY = 'busy';

interface Scenario {
  readonly nodes: readonly string[];
  readonly deadlineMs: number;
  /** From a request to its result, in a healthy cluster. */
  readonly latencyMs: number;
  readonly callEveryMs: number;
  readonly writesPerCall: number;
  readonly outages: readonly Outage[];
}

interface Outage {
  /** `paused` nodes handle their requests afterwards, `cut-off` ones lose them, and `leaderless` ones refuse them. */
  readonly type: 'paused' | 'cut-off' | 'leaderless';
  readonly fromMs: number;
  readonly untilMs: number;
  readonly nextLeader: string;
  /** The minority that stays cut off until the next outage. */
  readonly silentNodes: readonly string[];
}

interface Write {
  readonly key: string;
  readonly calledMs: number;
  sentMs?: number;
  endedMs?: number;
  outcome?: RequestOutcome;
}

function drawScenario(random: Random): Scenario {
  const pick = <Item>(items: readonly Item[]): Item => items[random(items.length)] as Item;
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, pick([1, 3, 3, 5]));
  const deadlineMs = pick([5_000, 5_000, 5_000, 3_000, 1_500, 800]);
  const outages: Outage[] = [];
  for (let count = 0; count < 2; count++) {
    const last = outages.at(-1);
    const fromMs = (last === undefined ? 0 : last.untilMs + 4 * deadlineMs) + STEP_MS * (50 + random(100));
    const untilMs = fromMs + STEP_MS * random((2 * deadlineMs) / STEP_MS);
    const nextLeader = pick(nodes);
    const silentNodes = [...new Set([last?.nextLeader ?? 'n1', pick(nodes), pick(nodes)])]
      .filter((node) => node !== nextLeader)
      .slice(0, Math.min(pick([0, 1, 2, 2]), Math.floor(nodes.length / 2)));
    outages.push({ type: pick(['paused', 'cut-off', 'leaderless']), fromMs, untilMs, nextLeader, silentNodes });
  }
  const latencyMs = pick([20, 50, 250]);
  return {
    nodes,
    deadlineMs,
    latencyMs,
    callEveryMs: pick([10, 10, 50, 300, 900]),
    writesPerCall: pick([1, 1, 3]),
    outages,
  };
}

/** A write is known by its place in `writes`, which is also its value. `applied` has those places in the order of the log. */
async function play(scenario: Scenario): Promise<{ writes: readonly Write[]; applied: readonly number[] }> {
  const { nodes, deadlineMs, latencyMs, callEveryMs, writesPerCall, outages } = scenario;
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const writes: Write[] = [];
  const applied: number[] = [];
  const indexes = new Map<string, number>();
  const tasks = new Map<number, (() => void)[]>();
  let nowMs = 0;
  const runAt = (atMs: number, task: () => void): void => void tasks.set(atMs, [...(tasks.get(atMs) ?? []), task]);
  const lastOutage = (): Outage | undefined => outages.findLast(({ fromMs }) => fromMs <= nowMs);

  function receive(node: string, requestId: string, place: number): void {
    const outage = lastOutage();
    const reply = (outcome: ClientReply['outcome']): void =>
      client.handleReply(node, { type: 'client-reply', requestId, outcome });
    const leader = outage?.nextLeader ?? 'n1';
    if (outage?.silentNodes.includes(node) === true) return;
    if (outage !== undefined && nowMs < outage.untilMs) {
      if (outage.type === 'paused') runAt(outage.untilMs, () => receive(node, requestId, place));
      if (outage.type === 'leaderless') reply({ type: 'not-leader', leader: undefined });
    } else if (node === leader) {
      // The session applies a repeated request once.
      const index = indexes.get(requestId) ?? applied.push(place);
      indexes.set(requestId, index);
      runAt(nowMs + latencyMs - STEP_MS, () => {
        if (lastOutage() === outage) reply({ type: 'applied', index, result: { type: 'ok', value: undefined } });
      });
    } else reply({ type: 'not-leader', leader });
  }

  const attemptTimeoutUs = ATTEMPT_TIMEOUT_MS * 1_000;
  const client: AsyncClient = new AsyncClient({
    client: 'c',
    nodes,
    attemptTimeoutUs,
    deadlineUs: deadlineMs * 1_000,
    retryDelayUs: 20_000,
    maxQueued: 1_000,
    // A RaftStore asks only its own node, and has no pacer.
    pacer: nodes.length === 1 ? undefined : new Pacer({ attemptTimeoutUs, hasReceipts: false }),
    send: (to, message) => {
      const operation = 'command' in message && 'operation' in message.command ? message.command.operation : undefined;
      // The client also sends reads, which release results.
      const place = operation?.type === 'set' ? Number(operation.value) : -1;
      const write = writes[place];
      if (write !== undefined) write.sentMs ??= nowMs;
      runAt(nowMs + STEP_MS, () => receive(to, message.requestId, place));
    },
  });
  const order = new WriteOrder(
    (operation, waitedMs) => client.submit(operation, undefined, waitedMs),
    (operation, held) => client.findOverload(operation, held),
  );

  function call(key: string): void {
    const write: Write = { key, calledMs: nowMs };
    const value = String(writes.push(write) - 1);
    void order.submit({ type: 'set', key, value }).then((outcome) => Object.assign(write, { outcome, endedMs: nowMs }));
  }

  // The calls end in a last outage, so that the queue ends too.
  const endMs = outages.at(-1)?.fromMs ?? 0;
  while (nowMs <= endMs + deadlineMs) {
    if (nowMs < endMs && nowMs % callEveryMs === 0) for (let count = 0; count < writesPerCall; count++) call(BUSY_KEY);
    if (nowMs < endMs && nowMs % 1_000 === 0) call(`other at ${nowMs}`);
    nowMs += STEP_MS;
    vi.advanceTimersByTime(STEP_MS);
    for (const task of tasks.get(nowMs) ?? []) task();
    await settle();
  }
  client.close();
  return { writes, applied: applied.filter((place) => place >= 0) };
}

it.each(listSeeds(400))(
  'a busy key keeps its order, tells the truth and recovers from outages (seed %i)',
  async (seed) => {
    const drawn = drawScenario(seededRandom(seed));
    const { deadlineMs, outages } = drawn;
    const fromMs = (outages.at(-1)?.untilMs ?? 0) + 4 * deadlineMs;
    const end: Outage = { type: 'cut-off', fromMs, untilMs: Infinity, nextLeader: 'n1', silentNodes: [] };
    const { writes, applied } = await play({ ...drawn, outages: [...outages, end] });
    const busy = writes.filter(({ key }) => key === BUSY_KEY);
    const successesMs = busy.flatMap(({ outcome, endedMs = NaN }) => (outcome?.type === 'committed' ? [endedMs] : []));

    for (const { untilMs, silentNodes } of outages) {
      // Each silent node costs a deadline that has no time for several attempts.
      const deadlines = deadlineMs >= 5 * ATTEMPT_TIMEOUT_MS ? 1 : 2 + silentNodes.length;
      const recoveredMs = successesMs.find((atMs) => atMs >= untilMs) ?? Infinity;
      expect(recoveredMs - untilMs, JSON.stringify(drawn)).toBeLessThanOrEqual(deadlines * deadlineMs);
    }

    const appliedOnce = new Set(applied);
    expect(appliedOnce.size).toBe(applied.length);
    const untrue = writes.filter(
      ({ outcome }, place) => outcome?.type !== 'unknown' && appliedOnce.has(place) !== (outcome?.type === 'committed'),
    );
    expect(untrue).toEqual([]);
    const ordered = applied.filter(
      (place) => writes[place]?.key === BUSY_KEY && writes[place].outcome?.type === 'committed',
    );
    expect(ordered).toEqual(ordered.toSorted((one, other) => one - other));

    let succeededMs = 0;
    const late = busy.filter(({ calledMs, sentMs = 0, endedMs = Infinity, outcome }) => {
      const startMs = Math.max(calledMs, succeededMs);
      if (outcome?.type === 'committed') succeededMs = endedMs;
      return sentMs > startMs + deadlineMs / 2 || endedMs > startMs + deadlineMs;
    });
    expect(late).toEqual([]);
    expect(writes.filter(({ key, sentMs }) => key !== BUSY_KEY && sentMs === undefined)).toEqual([]);
  },
);
