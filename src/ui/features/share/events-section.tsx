import { Download } from 'lucide-react';
import { RadioGroup } from 'radix-ui';
import { type MouseEvent, useState } from 'react';
import { provenanceOf } from '../../../core/check/run-checker.ts';
import { hasNodeFiles } from '../../../core/timeline/export/node-files.ts';
import {
  clusterFormatNames,
  describeSize,
  type FormatName,
  formatNames,
  formatOf,
} from '../../../play/reports/formats.ts';
import { TOO_LONG } from '../../state/runs/copy-link.ts';
import { Button } from '../../widgets/button.tsx';
import { download } from '../../widgets/download.ts';
import { EventFilter } from './event-filter.tsx';
import { startOfFileName } from './file-name.ts';
import { readRunAtOpening } from './opening-moment.ts';
import { SectionForm, type SectionProps } from './section.tsx';
import { PREVIEW_LENGTH, TextPreview } from './text-preview.tsx';
import { type ExportOptions, useExport } from './use-export.ts';
import { useLink } from './use-link.ts';

/** A person reads the first two, and Whitewater opens the third again. The others need another tool. */
const mainFormats: readonly FormatName[] = ['html', 'markdown', 'ndjson'];
const allFormats = [...new Set([...mainFormats, ...clusterFormatNames])];
const nodeFormats = formatNames.filter((name) => !allFormats.includes(name));

/** Without it, Excel on Windows takes a CSV file for Windows-1252. The command writes none, because programs read its output. */
const BYTE_ORDER_MARK = new Uint8Array([0xef, 0xbb, 0xbf]);

/** Exports chosen events of the timeline, for people or for other tools. */
export function EventsSection({ playground, runName }: SectionProps) {
  const [options, setOptions] = useState<ExportOptions>({ format: 'html', filter: {} });
  const [showsAll, setShowsAll] = useState(false);
  const { format, filter } = options;
  const { extension, mediaType, hint, slowFrom = Infinity, isReport = false, hasOneNode = false } = formatOf(format);
  const linked = useLink(playground, readRunAtOpening);
  const { events, bytes, start, pieces, remarks = [], problem } = useExport(playground, options, linked, runName);
  const { nodes } = playground.view.world;
  const offered = hasOneNode ? nodeFormats : showsAll ? allFormats : mainFormats;
  const isReading = pieces === undefined && bytes === 0;
  const size = isReading
    ? 'Reading the events…'
    : `${describeSize(format, events, bytes)}${pieces === undefined ? ' so far…' : '.'}`;
  const warning = events > slowFrom ? ' The tool can take very long to open that many. Choose a shorter time.' : '';
  const lacksLink = isReport && linked.problem === TOO_LONG;
  const notes = [...remarks, ...(lacksLink ? ['The run is too long for a link, so the report has none.'] : [])];
  const save = async (file: readonly Blob[]): Promise<string> => {
    const name = `${startOfFileName(playground, runName)}${hasOneNode ? `-${filter.node ?? nodes[0]}` : ''}.${extension}`;
    download(name, mediaType, format === 'csv' ? [BYTE_ORDER_MARK, ...file] : file);
    return `Saved as ${name}.`;
  };
  const choose = (next: FormatName): void => {
    const { fromUs, toUs, node } = filter;
    setOptions({ format: next, filter: { fromUs, toUs, ...(formatOf(next).hasOneNode === true && { node }) } });
  };
  const showAll = ({ currentTarget }: MouseEvent<HTMLElement>): void => {
    // The button leaves, so the focus moves to the chosen format.
    currentTarget.parentElement?.focus();
    setShowsAll(true);
  };
  return (
    <SectionForm
      action={hasOneNode ? 'Save file' : 'Save timeline'}
      icon={Download}
      perform={pieces && (() => save(pieces))}
      subject={options}
      remark={problem ?? [size + warning, ...notes].join(' ')}
    >
      <RadioGroup.Root
        className="export-formats"
        aria-label="Format"
        value={format}
        onValueChange={(next) => choose(next as FormatName)}
      >
        {offered.map((one) => (
          <FormatChoice key={one} format={one} />
        ))}
        {!showsAll && (
          <button type="button" onClick={showAll}>
            <span>More</span> <span className="note">CSV and traces</span>
          </button>
        )}
      </RadioGroup.Root>
      <p className="note">
        {hint}{' '}
        {showsAll && hasNodeFiles(provenanceOf(playground.clock)) && (
          <Button look="link" onClick={() => choose(hasOneNode ? 'html' : 'logs')}>
            {hasOneNode ? 'Files of the cluster' : 'Files of one node'}
          </Button>
        )}
      </p>
      {format === 'html' ? (
        <div className="export-preview page-preview" inert>
          {/* New content in the same frame would add an entry to the browser’s history, at which Back does nothing. */}
          <iframe key={start} title="Start of the file" sandbox="" srcDoc={start} />
        </div>
      ) : (
        <TextPreview text={start.slice(0, PREVIEW_LENGTH)} />
      )}
      <EventFilter
        format={format}
        nodes={nodes}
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
