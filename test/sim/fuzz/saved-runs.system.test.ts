import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { parseCommand } from '../../../src/kv/parse-command.ts';
import { playChecked } from '../../../src/sim/fuzz/play-checked.ts';
import { playRun } from '../../../src/sim/simulator.ts';
import { parseRun } from '../../../src/timeline/input/run-file.ts';
import type { Run } from '../../../src/timeline/run/run.ts';

/** A seed draws another run when the fuzzer changes, so the runs are files. They are compressed because their values are long. */
function readRun(name: string): Run {
  const parsed = parseRun(gunzipSync(readFileSync(`${import.meta.dirname}/runs/${name}.run.json.gz`)).toString());
  if ('error' in parsed) throw new Error(parsed.error);
  return parsed.run;
}

/** The indexes at which the nodes executed a read, and did not answer it from its session. */
function findExecutions(run: Run, client: string, sequence: number): readonly number[] {
  const indexes = playRun(run).flatMap(({ event }) => {
    if (event.type !== 'applied' || event.isDuplicate || event.entry.type !== 'command') return [];
    const command = parseCommand(event.entry.command);
    const isRead = command?.client === client && command.sequence === sequence && command.operation.type === 'get';
    return isRead ? [event.entry.index] : [];
  });
  return [...new Set(indexes)];
}

describe('A read whose long result did not fit into its session', () => {
  it.each([
    { name: 'repeated-long-read', client: 'c14.1', sequence: 15, indexes: [103, 121] },
    { name: 'repeated-long-read-reduced', client: 'c12.1', sequence: 1, indexes: [12, 15] },
  ])('is executed twice in $name, which is no failure', ({ name, client, sequence, indexes }) => {
    const run = readRun(name);
    expect(findExecutions(run, client, sequence)).toEqual(indexes);
    expect(playChecked(run).failure).toBeUndefined();
  });

  it('does not hide a write that takes effect twice in the same run', () => {
    const run = readRun('repeated-long-read');
    const broken: Run = { ...run, config: { ...run.config, sabotages: ['retry-applied-twice'] } };
    const { failure } = playChecked(broken);
    expect(failure?.name).toBe('session-exactly-once');
    const shown = playRun(broken)[(failure?.events ?? 0) - 1];
    expect(shown?.event).toMatchObject({ type: 'applied', change: expect.anything() as unknown });
  });
});
