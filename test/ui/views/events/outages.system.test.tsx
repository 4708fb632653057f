// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, test } from 'vitest';
import { LeaderChangeList } from '../../../../src/ui/views/events/leader-change-list.tsx';
import { ClientPanel } from '../../../../src/ui/features/client/client-panel.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

let drawn: TestScreen;
let leader: string;
let others: readonly string[];
beforeEach(async () => {
  drawn = await drawScreen(
    <>
      <ClientPanel />
      <LeaderChangeList />
    </>,
  );
  await drawn.playTo(1_000);
  const status = await drawn.control.status();
  leader = status.leader ?? '';
  others = status.nodes.map(({ id }) => id).filter((id) => id !== leader);
});
afterEach(() => drawn.dispose());

/** The answer comes once the planner of commands has loaded. */
function waitForAnswer(): Promise<string> {
  return drawn.until(() => (drawn.text('.said') === '' ? undefined : drawn.text('.said')));
}

async function runLine(line: string): Promise<void> {
  const input = drawn.root.querySelector('.command-line input');
  await drawn.type(input, line);
  await drawn.press(input, 'Enter');
}

test('the client warns of a transfer to a node that is down, and says when it has timed out', async () => {
  const [to = ''] = others;
  await act(() => drawn.control.kill(to));
  for (const untilMs of [2_000, 3_000]) {
    await runLine(`transfer ${to}`);
    expect(await waitForAnswer()).toContain(`${to} is down`);
    await drawn.playTo(untilMs);
    expect(drawn.text('.said')).toBe(`The transfer to ${to} timed out. The leader did not change.`);
  }
});

test('each outage of the same leader names its cause', async () => {
  const { control } = drawn;
  const [to = ''] = others;
  await act(() => control.kill(to));
  await act(() => control.transfer(to));
  await drawn.playTo(2_000);
  await act(() => control.isolate(leader));
  await drawn.playTo(2_020);
  await act(() => control.heal());
  await drawn.playTo(3_000);
  await act(() => control.act({ type: 'pause', node: leader }));
  await drawn.playTo(3_020);
  await act(() => control.act({ type: 'resume', node: leader }));
  await drawn.playTo(4_000);
  expect([...document.querySelectorAll('.change-cause')].map(({ textContent }) => textContent)).toEqual([
    `${leader} was paused`,
    `${leader} lost its majority`,
    `The transfer to ${to} timed out`,
    'First election',
  ]);
});

test('the list says that a later write went to the old leader and was overwritten, as the client does', async () => {
  await act(() => drawn.control.isolate(leader));
  await drawn.playTo(2_000);
  await runLine(`x=7 on ${leader}`);
  await drawn.playTo(2_500);
  await act(() => drawn.control.heal());
  await drawn.playTo(4_000);
  await drawn.click(document.querySelector('.affected-button'));
  expect(drawn.text('.request-outcome')).toContain('its entry was overwritten');
  const text = document.querySelector('[aria-label="Delayed and failed requests"]')?.textContent;
  expect.soft(text).toContain('its entry was overwritten');
  expect.soft(text).not.toMatch(/may still be applied|waited/);
  expect.soft(text).toContain('1 request went to the old leader after the election');
});

test('a change of leader says how long there was no quorum, and how many writes have an unknown outcome', async () => {
  const { control } = drawn;
  const [first = '', second = ''] = others;
  await runLine('y=1');
  await drawn.playTo(2_000);
  for (const line of ['x=1', 'get x']) await runLine(line);
  await drawn.playTo(2_030);
  await act(() => control.kill(leader));
  await drawn.playTo(2_040);
  for (const node of [first, second]) await act(() => control.kill(node));
  await drawn.playTo(8_040);
  await act(() => control.revive(first));
  await drawn.playTo(10_000);
  expect(document.querySelector('.change-cause')?.textContent).toBe(`${leader} was killed (no quorum for 6.00 s)`);
  await drawn.click(document.querySelector('.affected-button'));
  const text = document.querySelector('[aria-label="Delayed and failed requests"]')?.textContent;
  expect.soft(text).toContain('2 failed or unknown');
  expect.soft(text).toContain('1 write with unknown outcome');
  expect.soft(text).toContain('No answer. A read changes nothing');
});

test('requests that a later outage delays do not count for the change of leader before it', async () => {
  const { control } = drawn;
  const [next = '', ...rest] = others;
  await runLine('x=1');
  await drawn.playTo(2_000);
  await act(() => control.transfer(next));
  await drawn.playTo(3_000);
  for (const node of [leader, ...rest]) await act(() => control.kill(node));
  await runLine('x=2');
  await drawn.playTo(5_000);
  expect((await control.status()).leaderChanges.at(-1)).toMatchObject({ leader: next, waiting: 0, requests: [] });
});

test('an outage of the same leader says how long there was no quorum', async () => {
  const [first = '', ...rest] = others;
  const { control } = drawn;
  for (const node of [first, ...rest.slice(1)]) await act(() => control.kill(node));
  await drawn.playTo(3_000);
  await act(() => drawn.control.revive(first));
  await drawn.playTo(4_000);
  expect(document.querySelector('.change-cause')?.textContent).toBe(
    `${leader} lost its majority (no quorum for 2.00 s)`,
  );
});
