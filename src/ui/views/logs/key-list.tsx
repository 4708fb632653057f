import { type CSSProperties, Fragment, useRef } from 'react';
import { pluralize } from '../../../core/base/text.ts';
import { isBusy } from '../../../core/timeline/view/busy.ts';
import { Button } from '../../widgets/button.tsx';
import { measureWidth } from '../../widgets/text-width.ts';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { useTypeScale } from '../type-scale.ts';
import { fillLines, type KeyChip, nameHolders } from './key-chips.ts';
import { noteRestarts } from './restart-note.ts';
import { makeVisible } from './state-grid.tsx';
import type { StoreRows } from './store-comparison.ts';
import { useStores } from './use-stores.ts';
import './key-list.css';

/** The height of a line with its gap, the space before the count, and that after the note, as in key-list.css. */
const LINE_PX = 27;
const COUNT_SPACE_PX = 4;
const NOTE_SPACE_PX = 8;
const MAX_LINES = 3;

/** As many keys as fit, and the count of all. Where nodes differ in a key, each value names its nodes. */
export function KeyList({ showAll }: { readonly showAll: () => void }) {
  const { view, rows, summary } = useStores('list');
  const { keys } = rows;
  const box = useRef<HTMLElement>(null);
  const { width, height } = useBoxSize(box);
  const scale = useTypeScale();
  const lineCount = Math.max(1, Math.min(MAX_LINES, Math.floor(height / (LINE_PX * scale))));
  const restarts = noteRestarts(view);
  // The note has the last line, unless the keys have no other.
  const shortNote = lineCount === 1 && keys.length > 0 ? noteRestarts(view, 'short') : undefined;
  const hasNoteLine = restarts !== undefined && shortNote === undefined;
  const count = countKeys(rows);
  const footPx = measureFoot(count, COUNT_SPACE_PX) + measureFoot(shortNote, NOTE_SPACE_PX);
  const widths = Array.from({ length: lineCount - 1 }, () => width / scale);
  const lines = fillLines(view, keys, hasNoteLine ? widths : [...widths, width / scale - footPx]);
  const isCalm = !isBusy(view);
  const drawChip = (chip: KeyChip, place: number) => {
    const isChanged = isCalm && chip.key === view.applied?.changedKeys[0];
    // A new value makes a new element, which starts the animation. Under load a place keeps its element.
    const key = isCalm ? JSON.stringify([chip.key, isChanged && chip.groups[0]?.value]) : place;
    return <Chip key={key} chip={chip} isChanged={isChanged} showAll={showAll} />;
  };
  return (
    <section ref={box} className="panel key-list" aria-label="Data" style={{ '--lines': lineCount } as CSSProperties}>
      {lines.map(
        (line, place) =>
          line.length > 0 && (
            <dl
              // oxlint-disable-next-line react/no-array-index-key -- A place keeps its element.
              key={place}
              style={{ maxWidth: place === lineCount - 1 ? width - (footPx + COUNT_SPACE_PX) * scale : width }}
            >
              {line.map(drawChip)}
            </dl>
          ),
      )}
      <div className="key-foot">
        {restarts !== undefined && (
          <p className="key-note" title={restarts}>
            {shortNote ?? restarts}
          </p>
        )}
        {count !== undefined && (
          <Button
            look="link"
            title={`Show ${rows.isPartial ? 'the loaded' : 'all'} keys on each node`}
            onClick={showAll}
          >
            {count}
          </Button>
        )}
        <p
          className={restarts === undefined && keys.length === 0 ? 'state-summary' : 'state-summary visually-hidden'}
          title={summary}
        >
          {summary}
        </p>
      </div>
    </section>
  );
}

function countKeys({ keys, isPartial }: StoreRows): string | undefined {
  if (isPartial && keys.length > 0) return pluralize(keys.length, 'loaded key');
  return keys.length === 2 ? 'Both keys' : keys.length > 2 ? `All ${pluralize(keys.length, 'key')}` : undefined;
}

function measureFoot(text: string | undefined, spacePx: number): number {
  // The page has tabular figures, and a canvas has not.
  return text === undefined ? 0 : spacePx + measureWidth(text, 'sans', 14) + 1;
}

interface ChipProps {
  readonly chip: KeyChip;
  readonly isChanged: boolean;
  readonly showAll: () => void;
}

function Chip({ chip: { key, label, groups, maxValuePx }, isChanged, showAll }: ChipProps) {
  const values = groups.map(({ value, absence, nodes }) => `${value ?? absence} on ${nodes.join(' ')}`);
  return (
    <div className={isChanged ? 'key-row changed' : 'key-row'} style={{ '--max-value': maxValuePx } as CSSProperties}>
      <dt>
        <Button look="link" title={`${makeVisible(key)}: ${values.join(', ')}`} onClick={showAll}>
          {label}
        </Button>
      </dt>
      {groups.map(({ value, nodes, state, absence }, place) => (
        // oxlint-disable-next-line react/no-array-index-key -- A place keeps its element.
        <Fragment key={place}>
          {' '}
          <dd className={`key-group ${state}`}>
            {value === undefined ? <em>{absence}</em> : <samp>{value}</samp>}
            {groups.length > 1 && <span>{nameHolders(nodes)}</span>}
          </dd>
        </Fragment>
      ))}
    </div>
  );
}
