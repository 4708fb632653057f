import { Download } from 'lucide-react';
import { useState } from 'react';
import { type Picture, savePicture } from '../../widgets/picture.ts';
import { Segmented } from '../../widgets/segmented.tsx';
import { useTheme } from '../../widgets/theme.ts';
import { findDiagramStretch, findWholeStretch } from './default-stretches.ts';
import type { Stretch, Subject } from './draw-picture.tsx';
import { NO_STRETCH, StretchFields, ThemeOption } from './picture-options.tsx';
import { PicturePreview, usePicture } from './picture-preview.tsx';
import { startOfFileName } from './file-name.ts';
import { SectionForm, type SectionProps } from './section.tsx';
import { secondsOf } from '../../../core/base/text.ts';

const subjects = [
  { value: 'ring', label: 'Stage' },
  { value: 'logs', label: 'Logs' },
  { value: 'diagram', label: 'Diagram' },
] as const;

const formats = [
  { value: 'png', label: 'PNG' },
  { value: 'svg', label: 'SVG' },
] as const;

const ranges = [
  { value: 'whole', label: 'Whole run' },
  { value: 'shown', label: 'As on screen' },
  { value: 'typed', label: 'From, to' },
] as const;

type Range = (typeof ranges)[number]['value'];

const remarks = { png: 'Sharp on slides and in chats.', svg: 'For print and drawing programs.' };

export function PictureSection({ playground, runName }: SectionProps) {
  const { shownUs, clock } = playground;
  const [offers] = useState(() => ({ whole: findWholeStretch(playground), shown: findDiagramStretch(playground) }));
  const [range, setRange] = useState<Range>('whole');
  // The fields begin with the range that was chosen before them.
  const [initial, setInitial] = useState(offers.whole);
  const [subject, setSubject] = useState<Subject>(
    subjects.find(({ value }) => value === playground.maximized)?.value ?? 'ring',
  );
  const [format, setFormat] = useState<'png' | 'svg'>('png');
  const [theme, setTheme] = useState(useTheme().theme);
  const [stretch, setStretch] = useState<Stretch | undefined>(initial);
  const drawn = usePicture(playground, subject, theme, stretch ?? initial);
  const { picture } = drawn;
  const name = `${startOfFileName(playground, runName)}-${subject}-${secondsOf(shownUs)}s.${format}`;
  const save = async (saved: Picture): Promise<string> => {
    await savePicture(name, format, saved);
    return `Saved as ${name}.`;
  };
  return (
    <SectionForm
      action={`Save ${format.toUpperCase()}`}
      icon={Download}
      perform={picture === undefined || stretch === undefined ? undefined : () => save(picture)}
      subject={`${name} ${theme} ${stretch?.fromUs} ${stretch?.toUs}`}
      remark={stretch === undefined ? NO_STRETCH : (drawn.remark ?? remarks[format])}
    >
      <div className="export-options">
        <Segmented
          label="Show"
          choices={subjects}
          value={subject}
          onChange={(next) => {
            setSubject(next);
            setStretch(initial);
          }}
        />
        <ThemeOption theme={theme} onChange={setTheme} />
        <Segmented label="Format" choices={formats} value={format} onChange={setFormat} />
      </div>
      <PicturePreview picture={drawn} />
      {subject === 'diagram' && (
        <div className="export-options">
          <Segmented
            label="Range"
            choices={ranges}
            value={range}
            onChange={(next) => {
              setRange(next);
              if (next === 'typed') return;
              setInitial(offers[next]);
              setStretch(offers[next]);
            }}
          />
          {range === 'typed' && <StretchFields initial={initial} endUs={clock.nowUs} onChange={setStretch} />}
        </div>
      )}
    </SectionForm>
  );
}
