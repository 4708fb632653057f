import type { Operation } from '../../../../src/core/kv/command.ts';
import type { Action, Delay } from '../../../../src/core/run/action.ts';
import { defaultRunConfig, type Run, type RunConfig, RUN_VERSION } from '../../../../src/core/run/run.ts';
import type { Report } from '../../../../src/play/reports/report.ts';

export type Step = readonly [atMs: number, action: Action];

/** Three nodes, of which n2 leads from 0.22 s on. */
export function runOf(untilMs: number, steps: readonly Step[], settings: Partial<RunConfig> = {}): Run {
  return {
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed: 1,
    config: { ...defaultRunConfig, nodes: 3, orderedLinks: true, ...settings },
    untilUs: untilMs * 1_000,
    actions: steps.map(([atMs, action]) => ({ atUs: atMs * 1_000, action })),
  };
}

export const load: Action = { type: 'set-load', load: { clients: 1, intervalMs: 100, readShare: 0 } };
export const delay = (meanMs: number): Delay => ({ meanMs, spreadMs: 0 });
export const disk = (nodes: string[], meanMs: number): Action => ({ type: 'set-disk', nodes, latency: delay(meanMs) });

export function write(atMs: number, more: Partial<Extract<Operation, { type: 'set' }>> = {}): Step {
  const operation = { type: 'set', key: 'x', value: `${atMs}`, ...more } as const;
  return [atMs, { type: 'request', client: 'c1', requestId: `r${atMs}`, operation }];
}

/** A load, and a fault from 3 to 9 s. */
export function underLoad(fault: Action, repair: Action, settings: Partial<RunConfig> = {}): Run {
  const steps: Step[] = [
    [1_000, load],
    [3_000, fault],
    [9_000, repair],
  ];
  return runOf(18_000, steps, settings);
}

export const slowFollowers = underLoad(disk(['n1', 'n3'], 6_000), disk(['n1', 'n3'], 3));

export function lineOf({ facts }: Report, subject: string): string | undefined {
  return facts.find((fact) => fact.subject === subject)?.text;
}

/** The sentences about stalls, each after the number of its episode. */
export function listStallSentences({ episodes }: Report): readonly string[] {
  return episodes.flatMap(({ number, sentences }) =>
    sentences.filter((one) => one.includes('stalled')).map((one) => `${number}. ${one}`),
  );
}
