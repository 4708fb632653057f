// @vitest-environment happy-dom
import { DropdownMenu } from 'radix-ui';
import { afterEach, expect, test } from 'vitest';
import { describeAction } from '../../../../src/core/timeline/describe/describe-action.ts';
import { FaultForms } from '../../../../src/ui/features/faults/fault-forms.tsx';
import { FaultItems } from '../../../../src/ui/views/actions/cluster-items.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

test('the form for disks shows no latency for all nodes if their disks differ, and then leaves the disks as they are', async () => {
  drawn = await drawScreen(<FaultForms />);
  const openForm = async (): Promise<readonly (string | undefined)[]> => {
    await act(async () => drawn.playground.actions.show('disk'));
    return ['write', 'spread'].map((name) => document.querySelector<HTMLInputElement>(`input[name=${name}]`)?.value);
  };
  const submitForm = async (): Promise<void> => {
    const form = document.querySelector('form');
    await act(async () => form?.dispatchEvent(new Event('submit', { bubbles: true, cancelable: true })));
    await drawn.frame();
  };
  expect(await openForm()).toEqual(['3', '1']);
  expect(document.querySelector('form .lead')?.textContent).toContain('only for the fastest majority of disks');
  await submitForm();
  const latency = { meanMs: 200, spreadMs: 10 };
  await act(() => drawn.control.act({ type: 'set-disk', nodes: ['n2'], latency }));
  await drawn.frame();
  expect(await openForm()).toEqual(['', '']);
  await drawn.type(document.querySelector('input[name=handling]'), '40');
  await submitForm();
  const { machines } = drawn.playground.store.getState().view.world;
  expect(machines['n1']).toMatchObject({ disk: { meanMs: 3 }, handling: { meanMs: 40 } });
  expect(machines['n2']).toMatchObject({ disk: latency, handling: { meanMs: 40 } });
});

test('the menu shows the network, disks and timeouts that differ from the start of the run', async () => {
  drawn = await drawScreen(
    <DropdownMenu.Root open>
      <DropdownMenu.Content>
        <FaultItems />
      </DropdownMenu.Content>
    </DropdownMenu.Root>,
  );
  const labels = () =>
    [...drawn.root.querySelectorAll('[role=menuitem]')].slice(0, 3).map(({ textContent }) => textContent);
  await drawn.playTo(50);
  expect(labels().join()).not.toContain('Now');
  await drawn.control.act({ type: 'set-links', links: undefined, quality: { loss: 0.1 } });
  await drawn.control.act({ type: 'set-disk', nodes: undefined, latency: { meanMs: 100, spreadMs: 1 } });
  await drawn.control.act({ type: 'set-timing', nodes: ['n2'], electionTimeoutMs: { min: 500, max: 1_000 } });
  await drawn.playTo(100);
  expect(labels()).toEqual([
    expect.stringMatching(/^Network…Now .* ms, 10 % lost$/),
    'Disks…Now 100 ms',
    'Timeouts…Now n2: 0.5–1 s',
  ]);
});

/** Opens a form, fills fields, presses a button, and returns the actions that this added to the run. */
async function fillForm(
  form: 'network' | 'timing',
  fields: Readonly<Record<string, string>>,
  button: string,
): Promise<readonly string[]> {
  const listActions = () => drawn.playground.store.getState().liveTimeline.outline.actions;
  const before = [...listActions()].length;
  await act(async () => drawn.playground.actions.show(form));
  for (const [name, value] of Object.entries(fields)) {
    await drawn.type(document.querySelector(`input[name=${name}]`), value);
  }
  if (button === 'Set') {
    const event = new Event('submit', { bubbles: true, cancelable: true });
    await act(async () => document.querySelector('form')?.dispatchEvent(event));
  } else await drawn.click(document.querySelector('.form-buttons button'));
  await drawn.playTo(drawn.playground.store.getState().shownUs / 1_000 + 1);
  return [...listActions()].slice(before).map(({ action }) => describeAction(action));
}

test('a form sends only what it changes', async () => {
  drawn = await drawScreen(<FaultForms />);
  expect(await fillForm('network', { loss: '7' }, 'Set')).toEqual(['set all links to 7 % loss']);
  const reordering = { chance: 0.2, delay: { meanMs: 300, spreadMs: 200 } };
  await act(() => drawn.control.act({ type: 'set-links', links: undefined, quality: { reordering } }));
  await drawn.frame();
  expect(await fillForm('network', { duplication: '5' }, 'Set')).toEqual(['set all links to 5 % duplication']);
  expect(await fillForm('network', {}, 'Set')).toEqual([]);
  expect(await fillForm('network', {}, 'Back to normal')).toEqual([
    'set all links to 0 % loss, 0 % duplication, 0 % reordering',
  ]);
  expect(await fillForm('timing', { heartbeat: '20' }, 'Set')).toEqual([
    'set the heartbeat interval of all nodes to 20 ms',
  ]);
  expect(await fillForm('timing', {}, 'Back to normal')).toEqual([
    expect.stringMatching(/^set the heartbeat interval of all nodes to \d+ ms$/),
  ]);
});
