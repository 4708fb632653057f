import { ArrowRight } from 'lucide-react';
import { useState } from 'react';
import { useStore } from 'zustand';
import { useActions } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import type { BuildSession } from './build-session.ts';
import { drafts, hideNextMistake, replaceDraft } from './drafts.ts';
import { startEditorSession } from './editor-session.ts';
import { Editor, goToLine } from './editor.tsx';
import { faultOf } from './exam-state.ts';
import { hiddenMistakes } from './starts.ts';
import { Workbench } from './workbench.tsx';

let started: BuildSession | undefined;

/** Build, with the editor. */
export function EditorPage() {
  const actions = useActions();
  const [session] = useState(() => (started ??= startEditorSession()));
  const mistake = useStore(drafts, (state) => (state.shown === 'repair' ? state.mistake : undefined));
  const isKept = useStore(drafts, (state) => state.isKept[state.shown]);
  const line = useStore(session.store, ({ exam }) => faultOf(exam)?.line);
  const isRepaired = useStore(session.store, ({ exam: { checks, outcomes } }) =>
    checks.every(({ id, scenario }) => (outcomes.get(id)?.type ?? (scenario ? 'failed' : 'passed')) === 'passed'),
  );
  const task =
    mistake === undefined
      ? 'Runs again when you stop typing.'
      : `Mistake ${mistake + 1} of ${hiddenMistakes.length}. Find it.`;
  return (
    <Workbench
      session={session}
      name="raft.ts"
      remark={isKept ? task : <strong role="alert">This browser does not keep your code. Save the file.</strong>}
      editor={<Editor session={session} />}
      tools={
        <>
          {line !== undefined && <Button onClick={() => goToLine(line)}>Go to line {line}</Button>}
          {mistake !== undefined && isRepaired && (
            <Button look="primary" icon={ArrowRight} onClick={() => replaceDraft(actions, hideNextMistake)}>
              Next mistake
            </Button>
          )}
        </>
      }
    />
  );
}
