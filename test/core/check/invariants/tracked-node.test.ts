import { describe, expect, it } from 'vitest';
import { MAX_TRACKED_ENTRIES, TrackedLog } from '../../../../src/core/check/invariants/tracked-cluster.ts';
import { noOp } from '../../timeline/samples.ts';

function logOf(...terms: readonly number[]): TrackedLog {
  const log = new TrackedLog();
  log.reset({ index: 0, term: 0 });
  log.append(terms.map((term, place) => noOp(place + 1, term)));
  return log;
}

describe('TrackedLog', () => {
  it('holds the entries that were appended and neither truncated nor compacted', () => {
    const log = logOf(1, 1, 2, 3);
    log.truncateFrom(4);
    log.compactTo({ index: 1, term: 1 });
    expect([log.lastIndex, log.termAt(1), log.termAt(2), log.termAt(3), log.termAt(4)]).toEqual([
      3,
      1,
      1,
      2,
      undefined,
    ]);
    expect(log.entryAt(1)).toBeUndefined();
  });

  it('knows no entries before the first append if the first events are missing', () => {
    const log = new TrackedLog();
    expect(log.lastIndex).toBeUndefined();
    log.append([noOp(8, 2)]);
    expect([log.lastIndex, log.termAt(7), log.termAt(8)]).toEqual([8, undefined, 2]);
  });

  it('forgets the entries before a gap', () => {
    const log = logOf(1, 1);
    log.truncateFrom(3);
    log.append([noOp(4, 2)]);
    expect([log.lastIndex, log.termAt(2), log.termAt(3), log.termAt(4)]).toEqual([4, undefined, undefined, 2]);
  });

  it('does not change with its copy', () => {
    const log = logOf(1, 1, 1);
    const copy = new TrackedLog();
    copy.copyFrom(log);
    copy.truncateFrom(2);
    copy.append([noOp(2, 2)]);
    log.append([noOp(4, 1)]);
    expect([1, 2, 3, 4].map((index) => log.termAt(index))).toEqual([1, 1, 1, 1]);
    expect([1, 2, 3, 4].map((index) => copy.termAt(index))).toEqual([1, 2, undefined, undefined]);
  });

  it('remembers at least the last entries and at most twice as many', () => {
    const log = new TrackedLog();
    log.reset({ index: 0, term: 0 });
    for (let index = 1; index <= 2 * MAX_TRACKED_ENTRIES + 1; index += 1) log.append([noOp(index, 1)]);
    const last = 2 * MAX_TRACKED_ENTRIES + 1;
    expect(log.lastIndex).toBe(last);
    expect(log.termAt(last - MAX_TRACKED_ENTRIES + 1)).toBe(1);
    expect(log.termAt(1)).toBeUndefined();
    expect(log.termAt(last - MAX_TRACKED_ENTRIES)).toBeUndefined();
  });
});
