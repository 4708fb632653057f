import { FolderOpen } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { decodeText } from '../../../core/base/decode-text.ts';
import { pluralize } from '../../../core/base/text.ts';
import { MAX_TABLE_BYTES, readRoundTripFile, readRoundTrips } from '../../../core/regions/read-table.ts';
import type { RoundTripTable } from '../../../core/regions/regions.ts';
import { describeReading, type TableReading } from '../../../core/regions/table-reading.ts';
import { Button } from '../../widgets/button.tsx';
import { webStorage } from '../../../play/control/browser/stored-names.ts';

interface OwnTableProps {
  readonly table: RoundTripTable | undefined;
  /** Gets each valid table. */
  readonly onChange: (table: RoundTripTable) => void;
}

const HINT = 'Paste a matrix, or rows of from, to and ms.';
const EXAMPLE = 'from,to,ms\nParis,Dublin,17\nParis,Stockholm,30\nDublin,Stockholm,39';

/** Takes one's own round trips, pasted or from a file. A form around it cannot be sent while they have an error. */
export function OwnTable({ table, onChange }: OwnTableProps) {
  const [text, setText] = useState(() => (table === undefined ? '' : formatTable(table)));
  const [error, setError] = useState('');
  const [reading, setReading] = useState<TableReading>();
  const box = useRef<HTMLTextAreaElement>(null);
  const picker = useRef<HTMLInputElement>(null);
  useEffect(() => box.current?.setCustomValidity(error), [error]);
  const take = (next: string, read = readRoundTrips(next)): void => {
    setText(next);
    setError('error' in read ? read.error : '');
    if ('error' in read) return;
    setReading(read.reading);
    onChange(read.table);
  };
  // A preset, a file, a closed dialog and a reload all take the text out of the box.
  const [typed, setTyped] = useState(() => webStorage.roundTrips.read() ?? '');
  const type = (next: string): void => {
    take(next);
    if (next.length > MAX_TABLE_BYTES) return;
    setTyped(next);
    webStorage.roundTrips.write(next);
  };
  const restore = (): void => {
    take(typed);
    box.current?.focus();
  };
  const open = async (file: File): Promise<void> => {
    try {
      const bytes = new Uint8Array(await file.slice(0, MAX_TABLE_BYTES + 1).arrayBuffer());
      const content = decodeText(bytes) ?? '';
      take(file.size > MAX_TABLE_BYTES || content.includes('\0') ? '' : content, readRoundTripFile(bytes));
    } catch {
      setError(`${file.name} could not be read. Choose it again.`);
    }
  };
  const note = table
    ? `${pluralize(table.regions.length, 'region')}. ${reading ? describeReading(reading) : ''}`
    : HINT;
  return (
    <div className="own-table">
      <textarea
        ref={box}
        className="field-input"
        aria-label="Round trips in milliseconds"
        aria-invalid={error !== ''}
        required
        rows={5}
        wrap="off"
        spellCheck={false}
        placeholder={EXAMPLE}
        value={text}
        onChange={({ target }) => type(target.value)}
        onInvalid={(event) => {
          // The browser's bubble would cover the message below the box.
          event.preventDefault();
          event.currentTarget.focus();
          if (error === '') setError(HINT);
        }}
      />
      <p className={error === '' ? 'note' : 'field-error'} role="status">
        {error || note}
        {typed !== '' && typed !== text && (
          <>
            {' '}
            <Button look="link" onClick={restore}>
              Restore what you typed
            </Button>
          </>
        )}
      </p>
      <Button icon={FolderOpen} onClick={() => picker.current?.click()}>
        Open CSV
      </Button>
      <input
        ref={picker}
        hidden
        type="file"
        aria-label="File of round trips"
        onChange={({ target }) => {
          const file = target.files?.[0];
          target.value = '';
          if (file !== undefined) void open(file);
        }}
      />
    </div>
  );
}

function formatTable({ regions, roundTripsMs }: RoundTripTable): string {
  const rows = [['ms', ...regions], ...roundTripsMs.map((row, at) => [regions[at], ...row])];
  return rows.map((row) => row.join('\t')).join('\n');
}
