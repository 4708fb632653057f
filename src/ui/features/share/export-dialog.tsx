import { useEffect, useEffectEvent, useState } from 'react';
import { Button } from '../../widgets/button.tsx';
import { yieldToEventLoop } from '../../../cluster/run/engine.ts';
import { type EventKind, eventKinds } from '../../../timeline/describe.ts';
import type { ExportFilter } from '../../../timeline/export/excerpt.ts';
import { exportTimeline, type FormatName, formatNames, formatOf } from '../../../timeline/export/formats.ts';
import { byteCount, pluralize } from '../../../timeline/words.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import { NumberField, numbersOf } from '../../widgets/number-field.tsx';
import { download } from '../../widgets/download.ts';
import { usePlaygroundStore, useShown } from '../../shell/hooks.ts';
import type { PlaygroundStore } from '../../shell/store.ts';
import './export.css';

/** Exports chosen events of the timeline for other tools. */
export function ExportDialog() {
  const [isOpen, setOpen] = useState(false);
  useShown('export', () => setOpen(true));
  useShown('export-events', () => setOpen(true));
  return (
    <ModalDialog
      isOpen={isOpen}
      setOpen={setOpen}
      title="Export events"
      lead="Writes the events that the timeline holds in the format of another tool."
    >
      <ExportForm close={() => setOpen(false)} />
    </ModalDialog>
  );
}

/** Microseconds have to stay exact. */
const MAX_TIME_MS = Number.MAX_SAFE_INTEGER / 1_000;

interface ExportOptions {
  readonly format: FormatName;
  readonly filter: ExportFilter;
}

function ExportForm({ close }: { readonly close: () => void }) {
  const store = usePlaygroundStore();
  const [options, setOptions] = useState<ExportOptions>({ format: 'ndjson', filter: {} });
  const written = useExport(store, options);
  /** Save was pressed before the export was complete. */
  const [isWaiting, setWaiting] = useState(false);
  const { format } = options;
  const { extension, mediaType, hint, isHistory = false, slowFrom = Infinity } = formatOf(format);
  const { seed, view } = store.getState();
  const save = useEffectEvent((): void => {
    download(`whitewater-${seed}.${extension}`, mediaType, written.pieces);
    close();
  });
  useEffect(() => {
    if (isWaiting && written.isComplete) save();
  }, [isWaiting, written.isComplete]);
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        setWaiting(true);
      }}
      onChange={({ currentTarget }) => setOptions((before) => optionsOf(currentTarget, before.format))}
    >
      <div className="fields export-fields">
        <label htmlFor="export-format">Format</label>
        <select id="export-format" name="format" className="field-input" defaultValue={format}>
          {formatNames.map((name) => (
            <option key={name} value={name}>
              {formatOf(name).label}
            </option>
          ))}
        </select>
        {!isHistory && (
          <NumberField
            name="from"
            label="From (ms)"
            initial={undefined}
            min={0}
            max={MAX_TIME_MS}
            placeholder="the first event"
          />
        )}
        <NumberField
          name="to"
          label="To (ms)"
          initial={undefined}
          min={0}
          max={MAX_TIME_MS}
          placeholder="the last event"
        />
      </div>
      <p className="export-hint">{hint}</p>
      {!isHistory && <EventChoice key={format} format={format} nodes={view.world.nodes} />}
      <Preview written={written} slowFrom={slowFrom} />
      <div className="form-buttons">
        <Button look="quiet" onClick={close}>
          Cancel
        </Button>
        <Button type="submit" look="primary" disabled={isWaiting}>
          {isWaiting ? 'Writing…' : 'Save'}
        </Button>
      </div>
    </form>
  );
}

/** The kinds and nodes to include. At first those are checked that suit the format. */
function EventChoice({ format, nodes }: { readonly format: FormatName; readonly nodes: readonly string[] }) {
  const { kinds, heartbeats = false } = formatOf(format);
  return (
    <div className="export-choice">
      <fieldset>
        <legend>Events</legend>
        {eventKinds.map(({ id, label, meaning }) => (
          <label key={id} title={meaning}>
            <input type="checkbox" name="kind" value={id} defaultChecked={kinds?.includes(id) !== false} />
            {label}
          </label>
        ))}
        <label title="Heartbeats, their replies and timers">
          <input type="checkbox" name="heartbeats" defaultChecked={heartbeats} />
          Heartbeats
        </label>
      </fieldset>
      <fieldset>
        <legend>Of</legend>
        {['cluster', ...nodes, 'clients'].map((name) => (
          <label key={name}>
            <input type="checkbox" name="actor" value={name} defaultChecked />
            {name}
          </label>
        ))}
      </fieldset>
    </div>
  );
}

function Preview({ written, slowFrom }: { readonly written: Written; readonly slowFrom: number }) {
  const { events, bytes, start, isComplete } = written;
  const size = `${pluralize(events, 'event')}, ${byteCount(bytes)}`;
  return (
    <div className="export-preview">
      <p role="status">
        {isComplete ? size : `${size} so far…`}
        {events > slowFrom && ' The tool can take very long to open that many events. Choose a shorter time.'}
      </p>
      <pre aria-label="Start of the file">{start}</pre>
    </div>
  );
}

function optionsOf(form: HTMLFormElement, before: FormatName): ExportOptions {
  const fields = new FormData(form);
  const format = formatNames.find((name) => name === fields.get('format')) ?? before;
  // The boxes are still those of the former format.
  if (format !== before) return { format, filter: {} };
  const valueOf = numbersOf(form);
  const microseconds = (name: string): number | undefined => {
    const milliseconds = valueOf(name);
    return milliseconds === undefined ? undefined : milliseconds * 1_000;
  };
  const kinds = eventKinds.map(({ id }) => id).filter((id) => fields.getAll('kind').includes(id));
  const times = { fromUs: microseconds('from'), toUs: microseconds('to') };
  const filter = { kinds: allOr<EventKind>(kinds, eventKinds.length), heartbeats: fields.has('heartbeats') };
  const boxes = form.querySelectorAll('[name=actor]').length;
  const actors = allOr(fields.getAll('actor').map(String), boxes);
  return { format, filter: formatOf(format).isHistory === true ? times : { ...times, ...filter, actors } };
}

function allOr<Item>(items: readonly Item[], count: number): readonly Item[] | undefined {
  return items.length === count ? undefined : items;
}

interface Written {
  readonly events: number;
  readonly bytes: number;
  readonly pieces: readonly Blob[];
  /** The first characters of the file. */
  readonly start: string;
  readonly isComplete: boolean;
}

const nothing: Written = { events: 0, bytes: 0, pieces: [], start: '', isComplete: false };
const START_LENGTH = 2_000;
/** How long the page cannot draw, in milliseconds. A piece may take a little longer. */
const SLICE_MS = 12;

/** Writes the export in the background, so that its size is known and saving takes no time. */
function useExport(store: PlaygroundStore, { format, filter }: ExportOptions): Written {
  const [written, setWritten] = useState(nothing);
  useEffect(() => {
    let isWanted = true;
    const write = async (): Promise<void> => {
      const { timeline, seed } = store.getState();
      const pieces: Blob[] = [];
      let [bytes, events, start] = [0, 0, ''];
      let untilMs = performance.now() + SLICE_MS;
      for (const piece of exportTimeline(timeline, { format, seed, filter })) {
        const blob = new Blob([piece.text]);
        pieces.push(blob);
        bytes += blob.size;
        ({ events } = piece);
        if (start.length < START_LENGTH) start = `${start}${piece.text}`.slice(0, START_LENGTH);
        if (performance.now() < untilMs) continue;
        setWritten({ events, bytes, pieces: [], start, isComplete: false });
        await yieldToEventLoop();
        if (!isWanted) return;
        untilMs = performance.now() + SLICE_MS;
      }
      setWritten({ events, bytes, pieces, start, isComplete: true });
    };
    void write();
    return () => {
      isWanted = false;
    };
  }, [store, format, filter]);
  return written;
}
