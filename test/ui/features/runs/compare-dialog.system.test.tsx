// @vitest-environment happy-dom
import { afterEach, expect, test, vi } from 'vitest';
import { defaultLoad } from '../../../../src/core/run/load.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../../src/core/run/run.ts';
import { CompareDialog } from '../../../../src/ui/features/runs/compare-dialog.tsx';
import { act } from '../../act.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';

vi.mock('../../../../src/ui/views/diagram/diagram.tsx', () => ({ Diagram: () => null }));

let screen: TestScreen;
afterEach(() => screen.dispose());

const idle: Run = {
  format: 'whitewater-run',
  version: RUN_VERSION,
  seed: 7,
  config: defaultRunConfig,
  actions: [],
  untilUs: 1_000_000,
};
const nine = { ...defaultRunConfig, nodes: 9 };
const summary = (): Promise<string> => screen.until(() => document.querySelector('.compare-difference')?.textContent);
const button = (name: string): Element | null =>
  [...document.querySelectorAll('button')].find(({ textContent }) => textContent === name) ?? null;

async function compare(...changes: readonly Partial<Run>[]): Promise<string> {
  const runs = changes.map((change, id) => ({
    id: `${id}`,
    name: '',
    savedMs: 0,
    sizeBytes: 0,
    run: { ...idle, ...change },
  }));
  screen = await drawScreen(
    <CompareDialog runs={runs} compared={['0', '1']} choose={() => undefined} close={() => undefined} />,
  );
  return summary();
}

test('a comparison names the settings that differ', async () => {
  expect(
    await compare({ config: { ...nine, electionTimeoutMs: { min: 200, max: 400 }, preVote: true } }, {}),
  ).toContain(
    'The first run has 9 nodes, election timeout 200 to 400 ms and preVote on; the second has 5 nodes, election timeout 150 to 300 ms and preVote not set.',
  );
});

test('a comparison of long runs says which part it covers, and goes on to their end', async () => {
  const actions: Run['actions'] = [{ atUs: 0, action: { type: 'set-load', load: defaultLoad } }];
  const failure: Run['actions'] = ['n1', 'n2', 'n3', 'n4', 'n5'].map((node) => ({
    atUs: 6_900_000,
    action: { type: 'kill', node },
  }));
  expect(await compare({ config: nine, actions }, { actions: failure, untilUs: 7_000_000 })).toMatch(
    /At [3-6]\.\d+ s, /,
  );
  expect(document.body.textContent).toMatch(/This part covers 0\.000 to [3-6]\.\d+ s of 7\.000 s/);
  await screen.click(button('Show the next part'));
  expect(await summary()).toMatch(/9 nodes.*At 7\.000 s, .* no node leads in the second/);
  expect(button('Show the next part')).toBeNull();
}, 120_000);

test('a comparison that lacks the start of its runs says so, and Earlier leads to the part before', async () => {
  const load = { atUs: 0, action: { type: 'set-load', load: defaultLoad } } as const;
  const kill = { atUs: 14_000_000, action: { type: 'kill', node: 'n1' } } as const;
  const long = { config: nine, untilUs: 14_100_000 };
  await compare({ ...long, actions: [load] }, { ...long, actions: [load, kill] });
  const readPart = (): readonly number[] =>
    /This part covers (\S+) to (\S+) s of 14\.100 s/.exec(document.body.textContent)?.slice(1).map(Number) ?? [];
  const [startS = 0, endS] = readPart();
  expect([startS > 0, endS]).toEqual([true, 14.1]);
  expect(document.body.textContent).toContain(`Requests, ${startS.toFixed(3)} to 14.100 s`);
  const slider = document.querySelector('[role=slider]');
  await act(async () => slider?.dispatchEvent(new KeyboardEvent('keydown', { key: 'Home', bubbles: true })));
  await screen.click(document.querySelector('[aria-label=Earlier]'));
  await summary();
  expect(readPart()[0]).toBeLessThan(startS);
  await screen.click(button('First difference'));
  await summary();
  expect(document.querySelector('.compare-clock output')?.textContent).toBe('14.000 s');
}, 120_000);

test('a comparison shows the latency and the failed requests of both runs, and marks the rows that differ', async () => {
  const operation = { type: 'set', key: 'x', value: '1' } as const;
  const write = { atUs: 1_000_000, action: { type: 'request', client: 'c1', requestId: 'r', operation } } as const;
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const failure = { atUs: 900_000, action: { type: 'power-failure', nodes, clients: false } } as const;
  await compare({ actions: [write], untilUs: 9_000_000 }, { actions: [failure, write], untilUs: 9_000_000 });
  const rows = [...document.querySelectorAll('table[aria-label=Requests] tbody tr')].map((row) => [
    ...[...row.children].map(({ textContent }) => textContent),
    row.hasAttribute('data-different'),
  ]);
  expect(rows).toEqual([
    ['Writes', expect.stringMatching(/^1 answered: p50 (.+ ms), too few for a p99, slowest \1$/), '0', true],
    ['Reads', '0', '0', false],
    ['Failed', '0', '1', true],
    ['Outcome unknown', '0', '0', false],
    ['Still waiting', '0', '0', false],
  ]);
});
