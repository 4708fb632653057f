// @vitest-environment happy-dom
import { afterEach, expect, test, vi } from 'vitest';
import { defaultLoad } from '../../../../src/core/run/load.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../../src/core/run/run.ts';
import { CompareDialog } from '../../../../src/ui/features/runs/compare-dialog.tsx';
import { MAX_EVENTS } from '../../../../src/core/timeline/timeline.ts';
import type { TimeWindowStore } from '../../../../src/ui/views/diagram/time-window.ts';
import { reportOn } from '../../../support/reported.ts';
import { act } from '../../act.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';

const shown = vi.hoisted((): { timeWindow?: TimeWindowStore } => ({}));
vi.mock('../../../../src/ui/views/diagram/diagram.tsx', () => ({
  Diagram: ({ timeWindow }: { readonly timeWindow: TimeWindowStore }) => void Object.assign(shown, { timeWindow }),
}));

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
    'The first run has 9 nodes, election timeout 200 to 400 ms and Pre-vote on; the second has 5 nodes, election timeout 150 to 300 ms and Pre-vote off.',
  );
});

const readRows = (): Record<string, readonly unknown[]> =>
  Object.fromEntries(
    [...document.querySelectorAll('table[aria-label=Figures] tbody tr')].map((row) => {
      const [title = '', ...cells] = [...row.children].map(({ textContent }) => textContent);
      return [title, [...cells, row.hasAttribute('data-different')]] as const;
    }),
  );
const readNodes = (): Promise<string> =>
  screen.until(() => document.querySelector('table:not([aria-label])')?.textContent);
const pressOnSlider = (key: string): Promise<unknown> =>
  act(async () =>
    document.querySelector('[role=slider]')?.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true })),
  );
const write = (atUs: number, key: string, value: string): Run['actions'][number] => ({
  atUs,
  action: { type: 'request', client: 'c1', requestId: `${key} ${atUs}`, operation: { type: 'set', key, value } },
});
const powerFailure = (atUs: number): Run['actions'][number] => ({
  atUs,
  action: { type: 'power-failure', nodes: ['n1', 'n2', 'n3', 'n4', 'n5'], clients: false },
});

test('a comparison opens on the whole of both runs', async () => {
  await compare({ untilUs: 5_000_000 }, { actions: [powerFailure(3_000_000)], untilUs: 4_000_000 });
  expect(shown.timeWindow?.getState().fromUs).toBe(0);
  expect(shown.timeWindow?.getState().toUs).toBeCloseTo(5_050_000, -5);
});

test('the figures of runs beyond a timeline cover all of them, and the clock reaches each moment', async () => {
  const load = { atUs: 0, action: { type: 'set-load', load: defaultLoad } } as const;
  const kills = ['n1', 'n2', 'n3', 'n4', 'n5'].map((node) => ({
    atUs: 13_900_000,
    action: { type: 'kill', node } as const,
  }));
  const long = { config: nine, untilUs: 14_100_000 };
  expect(await compare({ ...long, actions: [load] }, { ...long, actions: [load, ...kills] })).toMatch(
    /^From 13\.900 s on they differ: only the second run has the action “kill n1”\. At 14\.100 s, /,
  );
  expect(document.querySelector('table[aria-label=Figures] th')?.textContent).toBe('0 to 14.100\u00A0s');
  const { report, timeline } = reportOn({ ...idle, ...long, actions: [load] });
  expect(timeline.length).toBeGreaterThan(MAX_EVENTS);
  expect(report.facts.find(({ subject }) => subject === 'Latency')?.text).toContain(
    String(readRows()['Writes']?.[0]).replace('answered', 'writes were answered'),
  );
  await pressOnSlider('Home');
  expect(await readNodes()).toMatch(/^At 0\.000\ss.*n9follower, term 0, log up to 0/);
  await screen.click(button('First difference'));
  expect(await readNodes()).toMatch(/^At 13\.900\ss.*down/);
}, 240_000);

test('a difference that the ends of long runs no longer hold is named and shown, as are the ends', async () => {
  const load = { atUs: 0, action: { type: 'set-load', load: defaultLoad } } as const;
  const kill = { atUs: 900_000, action: { type: 'kill', node: 'n9' } } as const;
  const long = { config: nine, untilUs: 20_000_000 };
  expect(await compare({ ...long, actions: [load] }, { ...long, actions: [load, kill] })).toMatch(
    /^From 0\.900 s on they differ: only the second run has the action “kill n9”\. At 20\.000 s, /,
  );
  expect(await readNodes()).toMatch(/^At 0\.900\ss.*n9\w+, term 1, log up to 1\d\d, [^n]*down/);
  await pressOnSlider('End');
  expect(await readNodes()).toMatch(/^At 20\.000\ss.*n9\w+, term 1, log up to \d{4}/);
}, 240_000);

test('a comparison shows the outages, the stalls and the requests of both runs, and marks the rows that differ', async () => {
  const request = write(1_000_000, 'x', '1');
  await compare(
    { actions: [request], untilUs: 9_000_000 },
    { actions: [powerFailure(900_000), request], untilUs: 9_000_000 },
  );
  expect(readRows()).toMatchObject({
    Outages: ['None', '8.10 s in total: 1 outage', true],
    Stalls: ['None', expect.stringMatching(/^4\.\d+ s in total: 1 stall$/), true],
    Writes: [expect.stringMatching(/^1 answered: p50 (.+ ms), too few for a p99, slowest \1$/), '0 answered', true],
    Failed: ['0', '1', true],
  });
});

test('a comparison names the keys whose final values differ', async () => {
  const both = write(500_000, 'same', '1');
  await compare(
    { actions: [both, write(600_000, 'x', 'old')] },
    { actions: [both, write(600_000, 'x', 'other'), write(700_000, 'y', '<b>')] },
  );
  expect(readRows()['Final values']).toEqual(['2 keys differ: x=old, no y', '2 keys differ: x=other, y="<b>"', true]);
});

test('a comparison claims no missing key while the nodes of a run have not applied their logs again', async () => {
  const request = write(500_000, 'x', '1');
  const revivals = ['n1', 'n2', 'n3', 'n4', 'n5'].map((node) => ({
    atUs: 950_000,
    action: { type: 'revive', node } as const,
  }));
  await compare({ actions: [request] }, { actions: [request, powerFailure(900_000), ...revivals] });
  expect(readRows()['Final values']).toEqual(['1 key', 'Unknown: no node has applied all commits', true]);
});

test('a run that never had a leader does not count as one without outages and stalls', async () => {
  await compare({ config: { ...defaultRunConfig, manualElections: true } }, {});
  expect(readRows()).toMatchObject({
    Outages: ['No leader in the whole run', 'None', true],
    Stalls: ['Not counted without a leader', 'None', true],
  });
});
