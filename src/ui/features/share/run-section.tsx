import { Download } from 'lucide-react';
import { useEffect, useState } from 'react';
import { hasRun } from '../../../play/control/clock-status.ts';
import { formatRun } from '../../../core/run-input/run-file.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { saveRun } from '../../state/runs/save-run.ts';
import { readSharedRunAtOpening } from './opening-moment.ts';
import { describeNoRun, SectionForm, type SectionProps } from './section.tsx';
import { PREVIEW_LENGTH, TextPreview } from './text-preview.tsx';
import { byteCount, pluralize } from '../../../core/base/text.ts';
import { errorMessage } from '../../../core/base/errors.ts';

export function RunSection({ playground }: SectionProps) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const canSave = hasRun(playground.clock);
  const [{ start, remark }, setPreview] = useState({ start: '', remark: '' });
  useEffect(() => {
    if (!canSave) return;
    readSharedRunAtOpening(playground).then(
      (run) => {
        const text = formatRun(run);
        const size = `${pluralize(run.actions.length, 'action')}, ${byteCount(new Blob([text]).size)}`;
        setPreview({ start: text.slice(0, PREVIEW_LENGTH), remark: size });
      },
      (error: unknown) => setPreview({ start: '', remark: errorMessage(error) }),
    );
  }, [playground, canSave]);
  const save = async (): Promise<string> =>
    `Saved as ${await saveRun(store, actions, readSharedRunAtOpening(playground))}.`;
  return (
    <SectionForm action="Save run" icon={Download} perform={canSave ? save : undefined} subject={start} remark={remark}>
      {canSave ? (
        <>
          <p>The seed, the settings and all your actions. Drop the file on this page to play the same run again.</p>
          <TextPreview text={start} />
        </>
      ) : (
        <p>{describeNoRun(playground)}</p>
      )}
    </SectionForm>
  );
}
