import { createStore } from 'zustand/vanilla';
import type { PlaygroundActions } from '../../state/store.ts';
import { webStorage } from '../../../play/control/browser/stored-names.ts';
import { isReplacement, readVersions, storeVersion, type Version } from './earlier-versions.ts';
import { correctRaft, hiddenMistakes, skeleton, withMistake } from './starts.ts';

/** `own` begins with the skeleton, `repair` with a hidden mistake, `correct` with the example. Each keeps its own code. */
const draftIds = ['own', 'repair', 'correct'] as const;

export type DraftId = (typeof draftIds)[number];

interface Drafts {
  readonly shown: DraftId;
  readonly code: Readonly<Record<DraftId, string>>;
  /** The place of the mistake with which `repair` began. */
  readonly mistake: number;
  /** False if the browser has refused to store that code. */
  readonly isKept: Readonly<Record<DraftId, boolean>>;
  readonly earlier: Readonly<Record<DraftId, readonly Version[]>>;
  /** False if the browser has refused to store the newest of them. */
  readonly isEarlierKept: Readonly<Record<DraftId, boolean>>;
}

function readCode(): Pick<Drafts, 'code' | 'mistake' | 'earlier'> {
  const mistake = Math.max(
    0,
    hiddenMistakes.findIndex((_, place) => String(place) === webStorage.buildMistake.read()),
  );
  const code = {
    own: webStorage.buildCode('own').read() ?? skeleton,
    repair: webStorage.buildCode('repair').read() ?? withMistake(mistake),
    correct: webStorage.buildCode('correct').read() ?? correctRaft,
  };
  const earlier = { own: readVersions('own'), repair: readVersions('repair'), correct: readVersions('correct') };
  return { code, mistake, earlier };
}

export const drafts = createStore<Drafts>()(() => ({
  shown: draftIds.find((id) => id === webStorage.buildShown.read()) ?? 'own',
  isKept: { own: true, repair: true, correct: true },
  isEarlierKept: { own: true, repair: true, correct: true },
  ...readCode(),
}));

// Another tab has changed the code. Without this, the next key in this one would overwrite it.
addEventListener('storage', ({ key }) => {
  if (key?.startsWith(webStorage.buildCode('').key) !== true) return;
  const before = drafts.getState();
  const stored = readCode();
  drafts.setState(stored);
  for (const id of draftIds) {
    const isListed = stored.earlier[id].some(({ code }) => code === before.code[id]);
    if (!isListed && isReplacement(before.code[id], stored.code[id])) keepVersion(id, before);
  }
});

function startOf(id: DraftId, mistake: number): string {
  return { own: skeleton, repair: withMistake(mistake), correct: correctRaft }[id];
}

/** Adds that code to the earlier versions, unless it holds no work. Returns false if a reload will forget it. */
function keepVersion(id: DraftId, { code, mistake }: Pick<Drafts, 'code' | 'mistake'>): boolean {
  if (code[id].trim() === '' || code[id] === startOf(id, mistake)) return true;
  const isKept = storeVersion(id, { code: code[id], mistake, replacedAtMs: Date.now() });
  drafts.setState(({ earlier, isEarlierKept }) => ({
    earlier: { ...earlier, [id]: readVersions(id) },
    isEarlierKept: { ...isEarlierKept, [id]: isKept },
  }));
  return isKept;
}

export function shownCode({ code, shown }: Drafts): string {
  return code[shown];
}

export function showDraft(shown: DraftId): void {
  webStorage.buildShown.write(shown);
  drafts.setState({ shown });
}

/** Stores the code at once, so that it is safe before it runs. */
export function writeCode(text: string): void {
  const { shown, code, isKept } = drafts.getState();
  // A tab that the browser had suspended can have missed the code of another.
  if ((webStorage.buildCode(shown).read() ?? code[shown]) !== code[shown]) keepVersion(shown, readCode());
  drafts.setState({
    isKept: { ...isKept, [shown]: webStorage.buildCode(shown).write(text) },
    code: { ...code, [shown]: text },
  });
}

/** Takes a change from the editor, whose own Undo ends with a reload. */
export function editCode(text: string): void {
  const before = drafts.getState();
  writeCode(text);
  if (isReplacement(shownCode(before), text)) keepVersion(before.shown, before);
}

export function startOver(): void {
  const { shown, mistake } = drafts.getState();
  writeCode(startOf(shown, mistake));
}

function setMistake(mistake: number): void {
  webStorage.buildMistake.write(String(mistake));
  drafts.setState({ mistake });
}

export function hideNextMistake(): void {
  setMistake((drafts.getState().mistake + 1) % hiddenMistakes.length);
  startOver();
}

type Notifier = Pick<PlaygroundActions, 'notify'>;

/** Keeps the code shown, makes a change that replaces all of it, and offers to undo that. It asks first if it cannot keep the code. */
export function replaceDraft(actions: Notifier, change: () => void): void {
  const { shown } = drafts.getState();
  const replace = (): void => {
    const { code, mistake } = drafts.getState();
    change();
    const undo = (): void => restoreVersion(actions, shown, { code: code[shown], mistake });
    actions.notify('info', 'The code is replaced.', { label: 'Undo', accept: undo });
  };
  if (keepVersion(shown, drafts.getState())) return replace();
  actions.notify(
    'problem',
    'That would lose your code, because the browser’s storage is full or blocked. Save the file first.',
    {
      label: 'Replace anyway',
      accept() {
        showDraft(shown);
        keepVersion(shown, drafts.getState());
        replace();
      },
    },
  );
}

/** The code that it replaces becomes an earlier version in turn. */
export function restoreVersion(
  actions: Notifier,
  id: DraftId,
  { code, mistake }: Pick<Version, 'code' | 'mistake'>,
): void {
  showDraft(id);
  replaceDraft(actions, () => {
    if (id === 'repair') setMistake(mistake % hiddenMistakes.length);
    writeCode(code);
  });
}
