import { SandboxExaminer } from '../../../exam/browser/sandbox-examiner.ts';
import { webStorage } from '../../../play/control/browser/stored-names.ts';
import { BuildSession } from './build-session.ts';
import { drafts, shownCode } from './drafts.ts';

/** The pause in typing after which the exam runs, in milliseconds. */
const PAUSE_MS = 300;

/** The mark outlasts only a tab that crashes. Code that uses up the memory would crash it again after each reload. */
function markRunning(isRunning: boolean): void {
  webStorage.buildRunning.write(String(isRunning));
}

export interface EditorSession {
  readonly session: BuildSession;
  /** Examines the editor's code again. */
  readonly examine: () => void;
}

/** Examines the editor's code now, and after each change. */
export function startEditorSession(): EditorSession {
  const examiner = new SandboxExaminer();
  const session = new BuildSession(examiner);
  // The failure that the person works on comes first.
  const examine = (): void => {
    markRunning(true);
    examiner.examine(shownCode(drafts.getState()), session.failing);
  };
  examiner.subscribe(({ type }) => {
    if (type === 'ended' || type === 'broken') markRunning(false);
  });
  addEventListener('pagehide', () => markRunning(false));
  let timer: ReturnType<typeof setTimeout> | undefined;
  drafts.subscribe((now, before) => {
    if (now.shown !== before.shown || now.mistake !== before.mistake) session.forget();
    else if (shownCode(now) === shownCode(before)) return;
    session.abandon();
    examiner.prepare();
    clearTimeout(timer);
    timer = setTimeout(examine, PAUSE_MS);
  });
  if (webStorage.buildRunning.read() === 'true') {
    session.hold('The tab ended while this code ran, perhaps for lack of memory. Change the code, or run it again.');
  } else examine();
  return { session, examine };
}
