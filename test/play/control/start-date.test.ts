import { expect, it } from 'vitest';
import { readTimeline } from '../../../src/core/check/traces/timeline-reader.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { formatStartDate } from '../../../src/play/control/start-date.ts';
import { nameDate } from '../../../src/play/reports/report-date.ts';

it('a start keeps its moment in the time zone of this machine', () => {
  expect(Date.parse(formatStartDate(1_799_400_600_123_456))).toBe(1_799_400_600_123);
});

it.each([
  ['2027-01-08T09:30:00.500+05:30', 0, '2027-01-08 09:30:00 UTC+05:30'],
  ['2027-01-08T23:59:30-03:30', 45_000_000, '2027-01-09 00:00:15 UTC-03:30'],
  ['2027-01-08T09:30:00Z', 0, '2027-01-08 09:30:00 UTC'],
])('%s is named on the clock of its page, %d µs later', (startedAt, atUs, name) => {
  expect(nameDate(startedAt, atUs)).toBe(name);
});

it.each(['yesterday', '2027-13-08T09:30:00Z', '2027-01-08T09:30:00', '2027-01-08T09:30:00+01', 5])(
  'a file with the start %j is refused',
  (startedAt) => {
    const header = {
      format: 'whitewater-timeline',
      version: 2,
      seed: 0,
      config: defaultRunConfig,
      firstIndex: 0,
      dropped: 0,
      startedAt,
    };
    expect(readTimeline(`${JSON.stringify(header)}\n`)).toEqual({
      error: expect.stringMatching(/startedAt.*date and time/) as string,
    });
  },
);
