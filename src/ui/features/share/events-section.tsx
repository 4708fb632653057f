import { Download } from 'lucide-react';
import { RadioGroup } from 'radix-ui';
import { useState } from 'react';
import { type FormatName, formatNames, formatOf } from '../../../timeline/export/formats.ts';
import { download } from '../../widgets/download.ts';
import { EventFilter } from './event-filter.tsx';
import { SectionForm, type SectionProps } from './section.tsx';
import { PREVIEW_LENGTH, TextPreview } from './text-preview.tsx';
import { type ExportOptions, useExport } from './use-export.ts';
import { byteCount, pluralize } from '../../../base/text.ts';

/** The tables come first, because they need no other tool. */
const tables: readonly FormatName[] = ['html', 'csv'];
const offered = [...new Set([...tables, ...formatNames])];

/** Exports chosen events of the timeline, for people or for other tools. */
export function EventsSection({ playground }: SectionProps) {
  const [options, setOptions] = useState<ExportOptions>({ format: 'html', filter: {} });
  const { format, filter } = options;
  const { extension, mediaType, hint, slowFrom = Infinity } = formatOf(format);
  const { events, bytes, start, pieces, remark, problem } = useExport(playground, options);
  const name = `whitewater-${playground.seed}.${extension}`;
  const size = `${pluralize(events, 'event')}, ${byteCount(bytes)}${pieces === undefined ? ' so far…' : '.'}`;
  const warning = events > slowFrom ? ' The tool can take very long to open that many. Choose a shorter time.' : '';
  const save = async (file: readonly Blob[]): Promise<string> => {
    download(name, mediaType, file);
    return `Saved as ${name}.`;
  };
  return (
    <SectionForm
      action="Save timeline"
      icon={Download}
      perform={pieces && (() => save(pieces))}
      subject={options}
      remark={problem ?? (remark === undefined ? size + warning : `${size} ${remark}`)}
    >
      <RadioGroup.Root
        className="export-formats"
        aria-label="Format"
        value={format}
        onValueChange={(next) => setOptions({ format: next as FormatName, filter: {} })}
      >
        {offered.map((one) => (
          <FormatChoice key={one} format={one} />
        ))}
      </RadioGroup.Root>
      <p className="note">{hint}</p>
      {format === 'html' ? (
        <div className="share-preview page-preview" inert>
          <iframe title="Start of the file" sandbox="" srcDoc={start} />
        </div>
      ) : (
        <TextPreview text={start.slice(0, PREVIEW_LENGTH)} />
      )}
      <EventFilter
        key={format}
        format={format}
        nodes={playground.view.world.nodes}
        filter={filter}
        onChange={(next) => setOptions({ format, filter: next })}
      />
    </SectionForm>
  );
}

function FormatChoice({ format }: { readonly format: FormatName }) {
  const { subject, encoding = 'Text' } = formatOf(format);
  return (
    <RadioGroup.Item value={format}>
      <span>{subject}</span> <span className="note">{encoding}</span>
    </RadioGroup.Item>
  );
}
