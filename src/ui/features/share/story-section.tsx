import { Download } from 'lucide-react';
import { useEffect, useState } from 'react';
import { errorMessage } from '../../../core/base/errors.ts';
import { byteCount, pluralize } from '../../../core/base/text.ts';
import { hasRun } from '../../../play/control/clock-status.ts';
import { loadChunk } from '../../../play/control/load-chunk.ts';
import type { Playground } from '../../state/store.ts';
import { download } from '../../widgets/download.ts';
import { startOfFileName } from './file-name.ts';
import { readRunAtOpening } from './opening-moment.ts';
import { describeNoRun, SectionForm, type SectionProps } from './section.tsx';
import { PREVIEW_LENGTH, TextPreview } from './text-preview.tsx';

interface Recording {
  readonly yaml: string;
  readonly size: string;
}

async function record(playground: Playground): Promise<Recording> {
  const run = await readRunAtOpening(playground);
  const { recordStory } = await loadChunk(import('../../../learn/stories/record-story.ts'));
  const { yaml, steps } = await recordStory(run);
  const size = `${pluralize(steps, 'step')}, ${byteCount(new Blob([yaml]).size)}`;
  return { yaml, size };
}

function save(name: string, { yaml }: Recording): Promise<string> {
  download(name, 'application/yaml', [yaml]);
  return Promise.resolve(`Saved as ${name}.`);
}

export function StorySection({ playground, runName }: SectionProps) {
  const canRecord = hasRun(playground.clock);
  const [recording, setRecording] = useState<Recording>();
  const [refusal, setRefusal] = useState(canRecord ? undefined : describeNoRun(playground));
  useEffect(() => {
    if (canRecord) record(playground).then(setRecording, (error: unknown) => setRefusal(errorMessage(error)));
  }, [playground, canRecord]);
  return (
    <SectionForm
      action="Save story"
      icon={Download}
      perform={recording && (() => save(`${startOfFileName(playground, runName)}.story.yaml`, recording))}
      subject={recording}
      remark={refusal === undefined && (recording?.size ?? 'Recording…')}
    >
      <p>{refusal ?? 'Your actions become the steps of a story. Add your words, then drop the file on this page.'}</p>
      {refusal === undefined && <TextPreview text={recording?.yaml.slice(0, PREVIEW_LENGTH) ?? ''} />}
    </SectionForm>
  );
}
