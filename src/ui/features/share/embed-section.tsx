import { Copy } from 'lucide-react';
import { useRef, useState } from 'react';
import { addressOfFrame, type FramePart, frameParts, htmlOfFrame, layOutFrame } from '../../state/embed-parts.ts';
import { drawnViewOf } from '../../state/stage-view.ts';
import { Checkbox } from '../../widgets/checkbox.tsx';
import { Segmented } from '../../widgets/segmented.tsx';
import { copyField } from '../../state/copy-field.ts';
import { Option, SectionForm, type SectionProps } from './section.tsx';
import { useLink } from './use-link.ts';
import { secondsOf } from '../../../core/base/text.ts';

type Start = 'moment' | 'new';

/** A frame shows one view of the stage. */
const isStage = (id: string): boolean => id === 'ring' || id === 'map';

export function EmbedSection({ playground }: SectionProps) {
  const { link, problem } = useLink(playground);
  const [ids, setIds] = useState<readonly string[]>([drawnViewOf(playground)]);
  const [chosenStart, setStart] = useState<Start>('moment');
  const field = useRef<HTMLTextAreaElement>(null);
  const start = problem === undefined ? chosenStart : 'new';
  const parts = frameParts.filter(({ id }) => ids.includes(id));
  const linked = start === 'moment' ? link : undefined;
  const isReady = start === 'new' || link !== undefined;
  const html = isReady ? htmlOfFrame(parts, linked) : '';
  const shows = start === 'new' ? 'a new cluster' : `this run at ${secondsOf(playground.shownUs)} s`;
  const copy = async (): Promise<string> => {
    await copyField(field.current);
    return `HTML copied. It shows ${shows}.`;
  };
  return (
    <SectionForm
      action="Copy HTML"
      icon={Copy}
      perform={isReady ? copy : undefined}
      subject={html}
      remark={
        <a href={addressOfFrame(parts, linked)} target="_blank" rel="noopener">
          Try the frame in a new tab
        </a>
      }
    >
      <div className="embed-choice">
        <fieldset>
          <legend>Parts</legend>
          {frameParts
            .filter(({ id }) => id !== 'map' || playground.view.world.regions !== undefined)
            .map(({ id, title }) => (
              <Checkbox
                key={id}
                checked={ids.includes(id)}
                // A frame needs one part.
                onChange={(isChecked) =>
                  setIds(
                    isChecked
                      ? [...ids.filter((other) => !isStage(id) || !isStage(other)), id]
                      : ids.length > 1
                        ? ids.filter((other) => other !== id)
                        : ids,
                  )
                }
              >
                {title}
              </Checkbox>
            ))}
        </fieldset>
        <FrameSketch parts={parts} />
      </div>
      <Option name="Start with">
        <Segmented
          label="Start with"
          choices={[
            { value: 'moment', label: 'This moment', isDisabled: problem !== undefined },
            { value: 'new', label: 'A new cluster' },
          ]}
          value={start}
          onChange={setStart}
        />
      </Option>
      {problem !== undefined && <p className="note">{problem}</p>}
      <textarea
        ref={field}
        className="field-input export-text"
        aria-label="HTML of the frame"
        readOnly
        rows={3}
        value={html}
        onFocus={({ target }) => target.select()}
      />
    </SectionForm>
  );
}

/** Shows where the parts are in a wide frame. */
function FrameSketch({ parts }: { readonly parts: readonly FramePart[] }) {
  const { stage, panels, diagram } = layOutFrame(parts);
  return (
    <div className="frame-sketch" aria-hidden="true">
      {(stage !== undefined || panels.length > 0) && (
        <div className="frame-sketch-row">
          {stage && <span data-part={stage.id}>{stage.title}</span>}
          {panels.length > 0 && (
            <div className="frame-sketch-panels">
              {panels.map(({ id, title }) => (
                <span key={id}>{title}</span>
              ))}
            </div>
          )}
        </div>
      )}
      {diagram && <span>{diagram.title}</span>}
      <span data-part="clock">Clock</span>
    </div>
  );
}
