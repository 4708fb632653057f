import { describe, expect, it } from 'vitest';
import { runInProcess } from '../run-in-process.ts';

describe('whitewater lab', () => {
  it('prints one row per range of election timeouts, and the same numbers each time', async () => {
    const args = ['lab', 'timeouts', '--nodes=3', '--seeds=5', '--timeout=50-60', '--csv'];
    const first = await runInProcess(args);
    expect(first.out.split('\r\n').map((line) => line.split(',')[0])).toEqual([
      'series',
      '1–5 ms',
      '12–25 ms',
      '150–300 ms',
      '300–500 ms',
      '50–60 ms',
      '',
    ]);
    expect(await runInProcess(args)).toEqual(first);
  });
});
