// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { configForRegions } from '../../../../src/core/run/region-presets.ts';
import { defaultRunConfig, newClusterConfig, type RunConfig } from '../../../../src/core/run/run.ts';
import { NewClusterDialog } from '../../../../src/ui/features/new-cluster/new-cluster-dialog.tsx';
import { switchesOf } from '../../../../src/core/run/named-settings.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

let screen: TestScreen | undefined;
afterEach(async () => {
  await screen?.dispose();
  screen = undefined;
});

test('the switches that are on are those that differ from the default configuration', () => {
  const on = (config: Partial<RunConfig>) => switchesOf({ ...defaultRunConfig, ...config }).map((one) => one.on);
  expect(on({})).toEqual([]);
  expect(on({ pipelining: false, eagerCommit: false, forwarding: true, maxInflightMessages: 9 })).toEqual([
    { pipelining: false },
    { maxInflightMessages: 4 },
    { forwarding: true },
  ]);
  expect(on({ pipelining: true })).toEqual([]);
});

test('the dialog starts a cluster with the present switches, size limits and broken rules; an empty field sets no limit', async () => {
  screen = await drawScreen(<NewClusterDialog />);
  const drawn = screen;
  const sabotages = ['figure-8'] as const;
  const config = { preVote: true, maxInflightBytes: 900, maxUncommittedBytes: 5_000, sabotages };
  await act(() => drawn.control.reset({ nodes: 3, seed: 5, config }));
  await drawn.frame();
  await act(async () => drawn.playground.actions.show('new-cluster'));
  const form = await drawn.until(() => document.querySelector('form'));
  const before = drawn.playground.store.getState().timeline;
  await act(async () => {
    form.dispatchEvent(new Event('submit', { bubbles: true, cancelable: true }));
  });
  await drawn.until(() => (drawn.playground.store.getState().timeline === before ? undefined : true));
  const started = drawn.playground.store.getState();
  expect(started.seed).toBe(5);
  expect(started.config).toEqual({ ...newClusterConfig, nodes: 3, ...config });
});

test('one choice sets what is nearest to the paper, and drops other switches, timeouts, size limits and broken rules', async () => {
  screen = await drawScreen(<NewClusterDialog />);
  const drawn = screen;
  const config = { preVote: true, heartbeatMs: 40, maxInflightBytes: 900, sabotages: ['figure-8'] as const };
  await act(() => drawn.control.reset({ nodes: 3, config }));
  await drawn.frame();
  await act(async () => drawn.playground.actions.show('new-cluster'));
  const choice = await drawn.until(() =>
    document.querySelector<HTMLButtonElement>('.new-cluster-preset button[value=paper]'),
  );
  const before = drawn.playground.store.getState().timeline;
  await act(async () => choice.click());
  await act(async () => {
    choice.form?.dispatchEvent(new Event('submit', { bubbles: true, cancelable: true }));
  });
  await drawn.until(() => (drawn.playground.store.getState().timeline === before ? undefined : true));
  expect(drawn.playground.store.getState().config).toEqual({
    ...newClusterConfig,
    nodes: 3,
    noOp: false,
    plainReplication: true,
  });
});

test.each([
  [{}, 'Default'],
  [{ noOp: false, plainReplication: true }, 'Nearest to the paper'],
  [{ preVote: true }, undefined],
  [{ heartbeatMs: 40 }, undefined],
  [{ quotaBytes: 9_000 }, undefined],
  [{ sabotages: ['figure-8'] }, undefined],
] as const)('the settings %j are the preset %s, and Advanced is open only without one', async (config, preset) => {
  screen = await drawScreen(<NewClusterDialog />);
  const drawn = screen;
  await act(() => drawn.control.reset({ nodes: 3, config: { ...newClusterConfig, nodes: 3, ...config } }));
  await drawn.frame();
  await act(async () => drawn.playground.actions.show('new-cluster'));
  const advanced = await drawn.until(() => document.querySelector('.new-cluster-advanced'));
  expect(document.querySelector('.new-cluster-preset [aria-checked=true]')?.textContent).toBe(preset);
  expect(advanced.hasAttribute('open')).toBe(preset === undefined);
});

test.each(['byHand', 'manualElections'] as const)('a new cluster keeps the mode %s', async (mode) => {
  screen = await drawScreen(<NewClusterDialog />);
  const drawn = screen;
  const { store, actions } = drawn.playground;
  await drawn.playTo(500);
  await act(async () =>
    actions.act(mode === 'byHand' ? { type: 'set-by-hand', isOn: true } : { type: 'set-elections', isManual: true }),
  );
  await drawn.until(() => store.getState().view.world[mode] === true || undefined);
  await act(async () => actions.show('new-cluster'));
  const field = await drawn.until(() => document.querySelector<HTMLInputElement>('input[name=nodes]'));
  field.value = '3';
  await act(async () => {
    field.form?.dispatchEvent(new Event('submit', { bubbles: true, cancelable: true }));
  });
  await drawn.until(() => {
    const { world } = store.getState().view;
    return (world.nodes.length === 3 && world[mode] === true) || undefined;
  });
  expect(store.getState().view.leaderChanges).toEqual([]);
});

test('the dialog offers the timeouts that were last set for all nodes', async () => {
  screen = await drawScreen(<NewClusterDialog />);
  const drawn = screen;
  await act(() => drawn.control.setTiming({ electionTimeoutMs: { min: 400, max: 800 } }));
  await drawn.frame();
  await act(async () => drawn.playground.actions.show('new-cluster'));
  const field = await drawn.until(() => document.querySelector<HTMLInputElement>('input[name=max]'));
  expect(field.value).toBe('800');
});

test('the dialog sets the attempt timeout of the clients', async () => {
  screen = await drawScreen(<NewClusterDialog />);
  const drawn = screen;
  await act(async () => drawn.playground.actions.show('new-cluster'));
  const field = await drawn.until(() => document.querySelector<HTMLInputElement>('input[name=attemptTimeoutMs]'));
  const before = drawn.playground.store.getState().timeline;
  field.value = '150';
  await act(async () => {
    field.form?.dispatchEvent(new Event('submit', { bubbles: true, cancelable: true }));
  });
  await drawn.until(() => (drawn.playground.store.getState().timeline === before ? undefined : true));
  expect(drawn.playground.store.getState().config.client.attemptTimeoutMs).toBe(150);
});

test('the dialog reports the fault of a pasted table, and fits the timing to a valid one', async () => {
  screen = await drawScreen(<NewClusterDialog />);
  const drawn = screen;
  const table = { regions: ['Paris'], roundTripsMs: [[1]] };
  const config = configForRegions({ nodes: { n1: 'Paris', n2: 'Paris' }, clients: 'Paris', table });
  await act(() => drawn.control.reset({ config }));
  await drawn.frame();
  await act(async () => drawn.playground.actions.show('new-cluster'));
  const box = await drawn.until(() => document.querySelector('textarea'));
  const paste = (text: string) =>
    act(async () => {
      Reflect.set(HTMLTextAreaElement.prototype, 'value', text, box);
      box.dispatchEvent(new Event('input', { bubbles: true }));
    });
  await paste('Paris,Perth,-250');
  expect(box.validationMessage).toContain('Row 1');
  await paste('Paris,Perth,250');
  const before = drawn.playground.store.getState().timeline;
  await act(async () => {
    box.form?.dispatchEvent(new Event('submit', { bubbles: true, cancelable: true }));
  });
  await drawn.until(() => (drawn.playground.store.getState().timeline === before ? undefined : true));
  expect(drawn.playground.store.getState().config).toMatchObject({
    regions: { nodes: { n1: 'Paris', n2: 'Perth' } },
    electionTimeoutMs: { min: 1_000 },
    leases: { durationMs: 700 },
  });
});

test('the dialog opens with a city for each node if other cities are asked for, and without them the next time', async () => {
  screen = await drawScreen(<NewClusterDialog />);
  const drawn = screen;
  await act(async () => drawn.playground.actions.show('new-cluster-cities'));
  const form = await drawn.until(() => document.querySelector('form'));
  expect(form.querySelector('[aria-label="Region of n3"]')?.textContent).toBe('Tokyo');
  expect(form.querySelector<HTMLInputElement>('input[name=lease]')?.value).toBe('900');
  await act(async () => [...form.querySelectorAll('button')].find((one) => one.textContent === 'Cancel')?.click());
  await act(async () => drawn.playground.actions.show('new-cluster'));
  await drawn.until(() => document.querySelector('input[name=nodes]'));
});

test("the dialog opens with the box for own round trips, and refuses an empty one without the browser's bubble", async () => {
  screen = await drawScreen(<NewClusterDialog />);
  const drawn = screen;
  await act(async () => drawn.playground.actions.show('new-cluster-table'));
  const box = await drawn.until(() => document.querySelector('textarea'));
  const invalid = new Event('invalid', { cancelable: true });
  await act(async () => box.dispatchEvent(invalid));
  expect(invalid.defaultPrevented).toBe(true);
  expect(document.activeElement).toBe(box);
  expect(document.querySelector('.own-table .field-error')?.textContent).toContain('Paste');
});
