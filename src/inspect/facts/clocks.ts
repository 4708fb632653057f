import type { LogEvent } from '../model/evidence.ts';

/** How far the clock of a member is ahead of that of `of`, milliseconds. Negative: behind. */
export interface ClockDifference {
  readonly member: string;
  readonly of: string;
  readonly aheadMs: number;
  /** The true difference is at most this much smaller or larger. Infinity: only one side is known. */
  readonly uncertaintyMs: number;
}

/**
 * Compares the clocks of the members by their messages, since none arrives before it is sent. Gives only the clocks that cannot
 * agree with that of the first member.
 */
export function compareClocks(events: readonly LogEvent[]): readonly ClockDifference[] {
  const delays = shortestDelays(events);
  const members = [...new Set(events.map(({ member }) => member))];
  const [first = ''] = members;
  /** Between which values the clock of a member is ahead of that of the first. */
  const compared = new Map([[first, { least: 0, most: 0 }]]);
  const differences: ClockDifference[] = [];
  for (const [of, known] of compared) {
    for (const member of members) {
      if (compared.has(member)) continue;
      const least = known.least - (delays.get(member)?.get(of) ?? Infinity);
      const most = known.most + (delays.get(of)?.get(member) ?? Infinity);
      if (least === -Infinity && most === Infinity) continue;
      compared.set(member, { least, most });
      if (least <= 0 && most >= 0) continue;
      const isBounded = Number.isFinite(most - least);
      const aheadMs = isBounded ? (least + most) / 2 : least > 0 ? least : most;
      differences.push({ member, of: first, aheadMs, uncertaintyMs: Math.abs(most - least) / 2 });
    }
  }
  return differences;
}

/** The position of the event that sends each message. A cluster that was founded again repeats its terms, and so the IDs of its messages. */
function findFirstSends(events: readonly LogEvent[]): ReadonlyMap<string, number> {
  const sent = new Map<string, number>();
  for (const [at, { change }] of events.entries()) {
    if (change.send !== undefined && !sent.has(change.send.id)) sent.set(change.send.id, at);
  }
  return sent;
}

/** The shortest time that a message needed from one member to another, by the clocks of the two. */
function shortestDelays(events: readonly LogEvent[]): ReadonlyMap<string, ReadonlyMap<string, number>> {
  const sent = findFirstSends(events);
  const delays = new Map<string, Map<string, number>>();
  for (const { member, writtenMs, precisionMs, change } of events) {
    const from = events[sent.get(change.receive ?? '') ?? -1];
    if (from === undefined) continue;
    const delay = writtenMs + precisionMs - from.writtenMs;
    const known = delays.get(from.member) ?? new Map<string, number>();
    known.set(member, Math.min(known.get(member) ?? Infinity, delay));
    delays.set(from.member, known);
  }
  return delays;
}

/**
 * Returns the time of each event on a common clock, Unix milliseconds. The lines of a file keep their order, and no message arrives
 * before it is sent.
 */
export function commonTimes(events: readonly LogEvent[], differences: readonly ClockDifference[]): readonly number[] {
  const ahead = new Map(differences.map(({ member, aheadMs }) => [member, aheadMs]));
  const times = events.map(({ member, writtenMs }) => writtenMs - (ahead.get(member) ?? 0));
  const sent = findFirstSends(events);
  for (let hasMoved = true, round = 0; hasMoved && round < MAX_ROUNDS; round += 1) {
    hasMoved = false;
    const last = new Map<string, number>();
    for (const [at, { path, change }] of events.entries()) {
      const sentAt = sent.get(change.receive ?? '');
      const earliest = Math.max(
        last.get(path) ?? -Infinity,
        sentAt === undefined ? -Infinity : (times[sentAt] ?? 0) + MIN_DELAY_MS,
      );
      const time = times[at] ?? 0;
      if (earliest > time) {
        times[at] = earliest;
        hasMoved = true;
      }
      last.set(path, times[at] ?? 0);
    }
  }
  return times;
}

/** Enough to draw the arrow forwards. */
const MIN_DELAY_MS = 0.001;
/** Logs that contradict each other could push each other on for ever. */
const MAX_ROUNDS = 50;
