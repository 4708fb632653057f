// @vitest-environment happy-dom
import { DropdownMenu } from 'radix-ui';
import { afterEach, expect, test } from 'vitest';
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
