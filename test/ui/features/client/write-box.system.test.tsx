// @vitest-environment happy-dom
import { describe, expect, test, vi } from 'vitest';
import { parseCommandLine } from '../../../../src/play/control/commands/parse.ts';
import { WriteBox } from '../../../../src/ui/features/client/client-panel.tsx';
import { suggestStarters } from '../../../../src/ui/features/client/suggestions.ts';
import type { TestScreen } from '../../screen.tsx';
import { drawForTest, leaderIn, texts, withKey } from '../../with-key.ts';
import { act } from '../../act.ts';
import { drawAttached } from '../../attached-screen.ts';

const field = ({ root }: TestScreen): HTMLInputElement | null => root.querySelector('.command-line input');
const lines = ({ root }: TestScreen) => texts(root.querySelectorAll('.latest-lines .request'));

async function enter(drawn: TestScreen, line: string): Promise<void> {
  await drawn.type(field(drawn), line);
  await drawn.press(field(drawn), 'Enter');
}

function choose(drawn: TestScreen, label: string): Promise<void> {
  return drawn.click([...drawn.root.querySelectorAll('.offer-label')].find((one) => one.textContent === label) ?? null);
}

test('several pasted lines run, and the box says where they stopped', async () => {
  const drawn = await withKey(<WriteBox />);
  const clipboardData = new DataTransfer();
  clipboardData.setData('text/plain', 'by-hand on\r\ny=1\r\ndeliver all\r\ndeliver all\r\n');
  field(drawn)?.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
  await expect
    .poll(() => drawn.root.querySelector('.said')?.textContent, { timeout: 30_000 })
    .toBe('Stopped at line 4, “deliver all”: No message waits.');
});

test('an error stays while its line is corrected, and goes when the box is emptied', async () => {
  const drawn = await withKey(<WriteBox />);
  await enter(drawn, 'e=');
  await drawn.type(field(drawn), 'e');
  expect(drawn.text('.said.problem')).toContain('The value is missing');
  await drawn.type(field(drawn), '');
  expect(drawn.text('.said.problem')).toBeUndefined();
});

test('a read of x＝5 shows its answer with the sign to type, also among pasted lines', async () => {
  const drawn = await withKey(<WriteBox />);
  await enter(drawn, 'x＝5');
  await drawn.playTo(3_000);
  await expect
    .poll(() => drawn.text('.said.info'))
    .toMatch(/^x＝5 does not exist\..* type = instead of the full-width ＝\.$/);
  const clipboardData = new DataTransfer();
  clipboardData.setData('text/plain', 'y=1\nz＝2');
  field(drawn)?.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
  await expect
    .poll(() => drawn.text('.said'))
    .toBe('Ran 2 lines. Line 2: To write, type = instead of the full-width ＝.');
});

test('the suggestions open when the person enters the box, but not when the focus only returns to it', async () => {
  const drawn = await withKey(<WriteBox />);
  const box = field(drawn) as HTMLInputElement;
  const isOpenAfter = async (change: () => unknown): Promise<boolean> => {
    await act(async () => void change());
    return box.getAttribute('aria-expanded') === 'true';
  };
  const fire = (type: string) => () => box.dispatchEvent(new FocusEvent(type, { bubbles: true }));
  expect(await isOpenAfter(() => box.focus())).toBe(true);
  // The person leaves the window, and returns.
  expect([await isOpenAfter(fire('focusout')), await isOpenAfter(fire('focusin'))]).toEqual([false, false]);
  // The page is hidden while it opens a link.
  vi.spyOn(box, 'getClientRects').mockReturnValueOnce([] as unknown as DOMRectList);
  expect([await isOpenAfter(() => box.blur()), await isOpenAfter(() => box.focus())]).toEqual([false, false]);
  expect([await isOpenAfter(() => box.blur()), await isOpenAfter(() => box.focus())]).toEqual([false, true]);
});

test('the open suggestions follow the cluster', async () => {
  const drawn = await withKey(<WriteBox />);
  const former = leaderIn(drawn);
  await drawn.click(field(drawn));
  expect(drawn.text('.offers')).toContain(`Kill ${former}`);
  await act(() => drawn.control.kill(former));
  await drawn.playTo(4_000);
  expect(drawn.text('.offers')).toContain(`Kill ${leaderIn(drawn)}revive ${former}`);
});

test('one pasted line loses its prompt, and waits for Enter', async () => {
  const drawn = await withKey(<WriteBox />);
  const clipboardData = new DataTransfer();
  clipboardData.setData('text/plain', '$ kill 1\n');
  field(drawn)?.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
  await expect.poll(() => field(drawn)?.value, { timeout: 10_000 }).toBe('kill 1');
});

describe('the lines below the box', () => {
  test('count the copies of a write that cannot commit, and tick its phases', async () => {
    const drawn = await withKey(<WriteBox />);
    const leader = leaderIn(drawn);
    for (const id of ['n1', 'n2', 'n3', 'n4', 'n5'].filter((one) => one !== leader).slice(1)) {
      await drawn.control.kill(id);
    }
    await enter(drawn, 'x = 7');
    await drawn.playTo(2_100);
    const states = [...drawn.root.querySelectorAll('.request-phase')].map((phase) => phase.getAttribute('data-state'));
    expect(states).toEqual(['done', 'current', 'ahead']);
    expect(lines(drawn)[0]).toContain('At the leader: done. On disk: under way. Commit: not yet.');
    expect(drawn.root.querySelector('.majority-mark')?.getAttribute('aria-label')).toBe('2 copies, needs 3');
    expect(drawn.root.querySelector('.request')?.getAttribute('title')).toContain(
      `x=7 is on ${leader}, with 2 copies on disk, and needs 3`,
    );
  });

  test('keep the write of a leader that is cut off, until it is overwritten', async () => {
    const drawn = await withKey(<WriteBox />);
    const former = leaderIn(drawn);
    const [follower = '', ...majority] = ['n1', 'n2', 'n3', 'n4', 'n5'].filter((one) => one !== former);
    await enter(drawn, `split ${former} ${follower} | ${majority.join(' ')}`);
    await drawn.playTo(3_000);
    await enter(drawn, `x=6 on ${former} once`);
    await enter(drawn, `x=7 on ${leaderIn(drawn)} once`);
    await drawn.playTo(3_200);
    expect(lines(drawn)).toEqual([
      expect.stringMatching(/^x=7.*Committed: done/),
      'x=6 is on 2 of 5 disks, and waits.',
    ]);
    await drawn.playTo(9_000);
    expect(lines(drawn)[1]).toBe('x=6 is on 2 of 5 disks, and is not committed.');
    await act(() => drawn.control.heal());
    await drawn.playTo(10_000);
    expect(lines(drawn)).toEqual([expect.stringMatching(/^x=7/)]);
  });

  test('tick a read through the log until it has its value', async () => {
    const drawn = await withKey(<WriteBox />);
    await enter(drawn, 'get x');
    await drawn.playTo(2_030);
    expect(lines(drawn)[0]).toContain('On disk: under way');
    await drawn.playTo(2_500);
    expect(lines(drawn)).toEqual(['get x returned 5 through the log.']);
  });

  test.each(['kill 1', 'pause', 'kil 3'])('show the result of a write that ends after "%s"', async (line) => {
    const drawn = await withKey(<WriteBox />);
    await enter(drawn, 'x=6');
    await enter(drawn, line);
    await drawn.playTo(2_500);
    expect(lines(drawn)[0]).toMatch(/^x=6.*Committed: done/);
  });

  test.each([
    ['x=6', ''],
    ['remove 1', ''],
    ['get x', 'x is 5.'],
    ['cas x 6 7', 'Nothing was written: x is 5.'],
    ['revive 1', expect.stringMatching(/^n1 /)],
  ])('announce only what the caption lacks after "%s"', async (line, announced) => {
    const drawn = await withKey(<WriteBox />);
    await enter(drawn, line);
    await drawn.playTo(2_500);
    expect(drawn.text('[role=status]:not([aria-live=off])') ?? '').toEqual(announced);
  });

  test('drop the answer to a command at the next action', async () => {
    const drawn = await drawForTest(<WriteBox />);
    await enter(drawn, 'reset');
    await drawn.until(() => (drawn.text('.said') === 'A new cluster starts.' ? true : undefined));
    await drawn.playTo(500);
    expect(drawn.text('.said')).not.toBe('');
    await act(() => drawn.control.kill('n1'));
    await drawn.frame();
    expect(drawn.text('.said')).toBe('');
  });

  test('show the answer to a read that follows the help, which closes', async () => {
    const drawn = await withKey(<WriteBox />);
    await enter(drawn, 'help get');
    expect(drawn.text('.command-help')).toContain('via lease');
    await enter(drawn, 'get x');
    await drawn.playTo(3_000);
    expect(drawn.root.querySelector('.command-help')).toBeNull();
    expect(lines(drawn)[0]).toBe('get x returned 5 through the log.');
  });

  test('show a sentence that was written without quotes, and read with its key alone', async () => {
    const drawn = await withKey(<WriteBox />);
    await enter(drawn, 'greeting = Hello there');
    await drawn.playTo(3_000);
    await enter(drawn, 'help');
    const groups = [...drawn.root.querySelectorAll('.command-help summary strong')];
    expect(groups.slice(0, 4).map(({ textContent }) => textContent)).toEqual([
      'Data',
      'Nodes',
      'Membership',
      'Network',
    ]);
    await enter(drawn, 'greeting');
    await drawn.playTo(3_500);
    expect(lines(drawn)[0]).toMatch(/^get greeting returned .?Hello there/);
  });

  test('stop saying that the clock is paused when it plays', async () => {
    const drawn = await withKey(<WriteBox />);
    await enter(drawn, 'pause');
    await drawn.until(() => (drawn.text('.said') === 'The clock is paused.' ? true : undefined));
    await act(async () => drawn.playground.actions.playback.play());
    await drawn.frame();
    expect(drawn.text('.said')).toBe('');
  });

  test('unfold to all requests, which a maximised client shows at once', async () => {
    const drawn = await withKey(<WriteBox />);
    for (const isShown of [true, false]) {
      await drawn.click(drawn.root.querySelector('[aria-label="All requests"]'));
      expect(drawn.root.querySelector('.requests') !== null).toBe(isShown);
    }
    await act(async () => drawn.playground.store.setState({ maximized: 'client' }));
    expect(drawn.text('.requests')).toContain('x=5 is safe');
  });
});

describe('the box of a real cluster, whose requests reach the screen late,', () => {
  test.each([
    ['kil 3', 'Did you mean kill'],
    ['revive 1', 'n1 '],
    ['speed 1', 'real time'],
  ])('keeps the answer to "%s" when an earlier write appears, until a later one', async (line, answer) => {
    const { control, screen, frame, until } = await drawAttached(<WriteBox />);
    await frame();
    await enter(screen, 'x=5');
    await enter(screen, line);
    await screen.until(() => screen.root.querySelector('.said svg'));
    expect(lines(screen)).toEqual([]);
    await until(() => screen.playground.store.getState().view.requests.last());
    expect(screen.text('.said')).toContain(answer);
    await act(() => control.set('y', '6'));
    await until(() => lines(screen).find((one) => one?.startsWith('y=6')));
    expect(screen.text('.said')).toBe('');
  });

  test('keeps saying where pasted lines stopped', async () => {
    const { screen, frame, until } = await drawAttached(<WriteBox />);
    await frame();
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', 'x=5\ny=6\nkil 3');
    field(screen)?.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
    await screen.until(() => screen.text('.said.problem'));
    await until(() => screen.playground.store.getState().view.requests.get(1));
    expect(screen.text('.said.problem')).toContain('Stopped at line 3');
  });
});

describe('the suggestions', () => {
  test('of an empty box are valid commands, unless they say why they are not possible', async () => {
    const drawn = await withKey(<WriteBox />);
    await drawn.control.kill('n1');
    await drawn.control.isolate('n2');
    await drawn.frame();
    const playground = drawn.playground.store.getState();
    const starters = suggestStarters(playground);
    expect(starters.map(({ line }) => line.split(' ')[0]).join(' ')).toBe(
      'x x get del append cas load kill revive split heal help',
    );
    for (const { line, reason } of starters) {
      expect(reason).toBeUndefined();
      expect(parseCommandLine(line, playground.view.world.nodes, leaderIn(drawn))).toHaveProperty('command');
    }
  });

  test('build a read with all its options by clicks alone', async () => {
    const drawn = await withKey(<WriteBox />);
    await drawn.click(field(drawn));
    for (const label of ['get x', 'via', 'stale', 'on', '2', 'not-before', 'seen']) await choose(drawn, label);
    expect(drawn.text('.command-line > button')).toBe('Read');
    await drawn.click(drawn.root.querySelector('.command-line > button'));
    const read = drawn.playground.store.getState().view.requests.last()?.operation;
    expect(read).toEqual({ type: 'get', key: 'x', mode: 'stale', node: 'n2', notBefore: 'seen' });
  });

  test('kill the leader by keyboard alone, and close without an echo', async () => {
    const drawn = await withKey(<WriteBox />);
    const leader = leaderIn(drawn);
    await drawn.click(field(drawn));
    for (let row = 0; row < 8; row += 1) await drawn.press(field(drawn), 'ArrowDown');
    await drawn.press(field(drawn), 'Enter');
    expect((await drawn.control.run()).actions.at(-1)?.action).toEqual({ type: 'kill', node: leader });
    expect(drawn.text('.said')).toBe('');
    expect(field(drawn)?.getAttribute('aria-expanded')).toBe('false');
  });
});

test('a draft fills the box, focuses it and selects its value', async () => {
  const drawn = await drawForTest(<WriteBox />);
  await act(async () => drawn.playground.actions.draft('x=7 on 3'));
  await drawn.frame();
  expect(document.activeElement).toBe(field(drawn));
  expect(field(drawn)).toMatchObject({ value: 'x=7 on 3', selectionStart: 2, selectionEnd: 3 });
});

test('Write with an empty box sends a new value each time, but only fills the box for a real cluster', async () => {
  const drawn = await withKey(<WriteBox />);
  const { store } = drawn.playground;
  const write = () => drawn.click(drawn.root.querySelector('.command-line > button'));
  await write();
  await write();
  await act(async () => store.setState(({ clock }) => ({ clock: { ...clock, real: { nodes: [] } as never } })));
  await write();
  expect(store.getState().view.requests.toArray()).toMatchObject(
    ['5', '6', '7'].map((value) => ({ operation: { key: 'x', value } })),
  );
  expect(field(drawn)?.value).toBe('x=8');
});
