import { expect, it } from 'vitest';
import { MAX_WRITE_CAUSES } from '../../src/host/turn-recorder.ts';
import { Simulator } from '../../src/sim/simulator.ts';
import { defaultRunConfig } from '../../src/timeline/run/run.ts';

it(`a disk write that joins more than ${MAX_WRITE_CAUSES} turns names the latest ones`, () => {
  const simulator = new Simulator({ seed: 1, config: { ...defaultRunConfig, nodes: 3 }, recordsTurns: true });
  simulator.act({ type: 'time-out-now', node: 'n1' });
  simulator.advance(100_000);
  simulator.act({ type: 'set-disk', nodes: ['n1'], latency: { meanMs: 100, spreadMs: 0 } });
  simulator.takeEvents();
  for (let number = 1; number <= MAX_WRITE_CAUSES + 10; number += 1) {
    const operation = { type: 'set', key: 'x', value: 'v', node: 'n1' } as const;
    simulator.act({ type: 'request', client: `c${1 + (number % 2)}`, requestId: `r${number}`, operation });
  }
  simulator.advance(260_000);
  let turn = 0;
  const appending: number[] = [];
  const writes: { readonly asking: readonly number[]; readonly named: readonly number[] | undefined }[] = [];
  for (const timed of simulator.takeEvents().filter(({ actor }) => actor === 'n1')) {
    turn = timed.turn?.number ?? turn;
    if (timed.event.type === 'entries-appended') appending.push(turn);
    if (timed.event.type !== 'disk-write-started') continue;
    writes.push({ asking: appending.splice(0), named: timed.causes?.map((cause) => cause.turn) });
  }
  const { asking = [], named } = writes[1] ?? {};
  expect(asking.length).toBeGreaterThan(MAX_WRITE_CAUSES);
  expect(named).toEqual(asking.slice(-MAX_WRITE_CAUSES));
});
