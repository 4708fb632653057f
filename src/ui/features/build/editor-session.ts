import { SandboxExaminer } from '../../../cluster/build/sandbox-examiner.ts';
import { BuildSession } from './build-session.ts';
import { drafts, shownCode } from './drafts.ts';

/** The pause in typing after which the exam runs, in milliseconds. */
const PAUSE_MS = 300;

/** Examines the editor's code now, and after each change. */
export function startEditorSession(): BuildSession {
  const examiner = new SandboxExaminer();
  const session = new BuildSession(examiner);
  // The failure that the person works on comes first.
  const examine = (): void => examiner.examine(shownCode(drafts.getState()), session.failing);
  let timer: ReturnType<typeof setTimeout> | undefined;
  drafts.subscribe((now, before) => {
    if (now.shown !== before.shown || now.mistake !== before.mistake) session.forget();
    else if (shownCode(now) === shownCode(before)) return;
    session.abandon();
    examiner.prepare();
    clearTimeout(timer);
    timer = setTimeout(examine, PAUSE_MS);
  });
  examine();
  return session;
}
