// @vitest-environment happy-dom
import { beforeEach, expect, it, vi } from 'vitest';
import type { PlaygroundActions } from '../../../../src/ui/state/store.ts';

const OWN = 'whitewater.build.own';
const mine = '// My Raft\nclass Raft {}\n';
const items = new Map<string, string>();
const actions = { notify: vi.fn<PlaygroundActions['notify']>() };
let isFull = false;
let onStorage: (event: { readonly key: string }) => void;

beforeEach(() => {
  items.clear();
  items.set(OWN, mine);
  isFull = false;
  vi.stubGlobal('addEventListener', (_: string, listener: typeof onStorage) => (onStorage = listener));
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => items.get(key),
    setItem(key: string, value: string) {
      if (isFull && !items.has(key)) throw new DOMException('Full', 'QuotaExceededError');
      items.set(key, value);
    },
  });
});

function load() {
  vi.resetModules();
  return import('../../../../src/ui/features/build/drafts.ts');
}

type Page = Awaited<ReturnType<typeof load>>;

const open = (page: Page, text: string): void => page.replaceDraft(actions, () => page.writeCode(text));
const earlierOf = (page: Page): readonly string[] => page.drafts.getState().earlier.own.map(({ code }) => code);

it.each<[string, (page: Page) => void]>([
  ['Start over', (page) => page.replaceDraft(actions, page.startOver)],
  ['a file', (page) => open(page, `${mine}// More`)],
  ['a paste over everything', (page) => page.editCode('other')],
  [
    'another tab',
    () => {
      items.set(OWN, 'other');
      onStorage({ key: OWN });
    },
  ],
])('code that %s replaces can be restored after a reload', async (_, replace) => {
  replace(await load());
  expect(items.get(OWN)).not.toBe(mine);
  expect([...items.values()].join()).toContain('My Raft');
  const page = await load();
  for (const version of page.drafts.getState().earlier.own) page.restoreVersion(actions, 'own', version);
  expect(items.get(OWN)).toBe(mine);
});

it('indenting or commenting out much code pushes out no earlier version', async () => {
  const page = await load();
  const code = Array.from({ length: 200 }, (_, line) => `step(${line});`).join('\n');
  open(page, code);
  for (const start of ['  ', '// ', '']) page.editCode(code.replaceAll(/^/gm, start));
  expect(earlierOf(page)).toEqual([mine]);
});

it('a tab that has missed the code of another keeps it before it writes', async () => {
  const page = await load();
  items.set(OWN, 'of the other tab');
  page.writeCode(`${mine}x`);
  expect([...items.values()].join()).toContain('of the other tab');
});

it('Undo brings back the hidden mistake, and keeps what was typed meanwhile', async () => {
  const page = await load();
  page.showDraft('repair');
  page.writeCode('repaired');
  page.replaceDraft(actions, page.hideNextMistake);
  page.writeCode('meanwhile');
  actions.notify.mock.lastCall?.[2]?.accept();
  expect(page.drafts.getState()).toMatchObject({ mistake: 0, code: { repair: 'repaired' } });
  expect([...items.values()].join()).toContain('meanwhile');
});

it('a full storage replaces code only after a warning', async () => {
  const page = await load();
  isFull = true;
  open(page, 'other');
  open(page, 'other');
  expect(items.get(OWN)).toBe(mine);
  actions.notify.mock.lastCall?.[2]?.accept();
  expect(items.get(OWN)).toBe('other');
  expect(page.drafts.getState().isEarlierKept.own).toBe(false);
});

it('typing, untouched starts and a huge file push out no version', async () => {
  const page = await load();
  page.editCode(`${mine}x`);
  page.editCode(mine);
  open(page, 'x'.repeat(900_000));
  page.replaceDraft(actions, page.startOver);
  open(page, 'small');
  open(page, 'last');
  expect(earlierOf(page)).toEqual(['small', mine]);
});

it('the longest version and the nine newest stay, also after a damaged list', async () => {
  items.set('whitewater.build.earlier.own', '[{');
  const page = await load();
  for (let count = 0; count <= 12; count += 1) open(page, String(count));
  expect(earlierOf(await load()).join()).toBe(`11,10,9,8,7,6,5,4,3,${mine}`);
});
