import { ArrowRight } from 'lucide-react';
import { useState } from 'react';
import { useStore } from 'zustand';
import { useActions } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { drafts, hideNextMistake, replaceDraft, shownCode } from './drafts.ts';
import { type EditorSession, startEditorSession } from './editor-session.ts';
import { Editor, goToLine } from './editor.tsx';
import { isRepaired } from './exam-state.ts';
import { hiddenMistakes } from './starts.ts';
import { Workbench } from './workbench.tsx';

let started: EditorSession | undefined;

/** Build, with the editor. */
export function EditorPage() {
  const actions = useActions();
  const [{ session, examine }] = useState(() => (started ??= startEditorSession()));
  const shown = useStore(drafts, (state) => state.shown);
  const mistake = useStore(drafts, (state) => state.mistake);
  const isKept = useStore(drafts, (state) => state.isKept[state.shown]);
  const isFound = useStore(session.store, ({ exam }) => isRepaired(exam));
  const isBroken = useStore(session.store, ({ exam }) => exam.isBroken);
  const task = {
    own: 'Runs again when you stop typing.',
    repair: `Mistake ${mistake + 1} of ${hiddenMistakes.length}. ${isFound ? 'Found.' : 'Find it.'}`,
    correct: 'Change a line. See what breaks.',
  }[shown];
  return (
    <Workbench
      session={session}
      name="raft.ts"
      remark={
        isKept ? (
          <Translatable>{task}</Translatable>
        ) : (
          <strong role="alert">
            <Translatable>This browser does not keep your code. Save the file.</Translatable>
          </strong>
        )
      }
      editor={{
        render: (tool) => <Editor session={session} tool={tool} />,
        getCode: () => shownCode(drafts.getState()),
      }}
      onGoToLine={goToLine}
      tools={
        isBroken ? (
          <Button onClick={examine}>Run again</Button>
        ) : (
          shown === 'repair' &&
          isFound && (
            <Button look="primary" icon={ArrowRight} onClick={() => replaceDraft(actions, hideNextMistake)}>
              Next mistake
            </Button>
          )
        )
      }
    />
  );
}
