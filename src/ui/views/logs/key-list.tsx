import { type CSSProperties, useRef } from 'react';
import { pluralize } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import type { NodeView, View } from '../../../core/timeline/view/view.ts';
import { shortenMiddle } from '../../../play/narration/names/shorten.ts';
import { isBusy } from '../../../core/timeline/view/busy.ts';
import { Button } from '../../widgets/button.tsx';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { useTypeScale } from '../type-scale.ts';
import { noteRestarts } from './restart-note.ts';
import { makeVisible } from './state-grid.tsx';
import { isSilent } from './store-comparison.ts';
import { hasUnappliedWrite } from './store-lag.ts';
import { useStores } from './use-stores.ts';
import './key-list.css';

/** The height of a line, as in key-list.css. */
const LINE_PX = 22;
const MAX_LINES = 3;
const MAX_KEY_LETTERS = 16;
const MAX_NAMED_NODES = 4;

/** The keys that changed last, one a line. Where nodes differ in a key, each value names its nodes. */
export function KeyList({ showAll }: { readonly showAll: () => void }) {
  const { view, rows, summary } = useStores('list');
  const { keys, differing } = rows;
  const box = useRef<HTMLElement>(null);
  const lines = Math.max(1, Math.min(MAX_LINES, Math.floor(useBoxSize(box).height / (LINE_PX * useTypeScale()))));
  const restarts = noteRestarts(view);
  const hasFoot = restarts !== undefined || (lines > 1 && keys.length > lines);
  const shown = keys.slice(0, hasFoot ? lines - 1 : lines).map((key) => ({ key, groups: groupByValue(view, key) }));
  const showsAllDifferences = differing.every(
    ({ node, keys: count }) => count === shown.filter(({ groups }) => groups[0]?.nodes.includes(node) !== true).length,
  );
  const showsSummary = restarts === undefined && (keys.length === 0 || (hasFoot && !showsAllDifferences));
  const changed = isBusy(view) ? undefined : view.applied?.changedKeys[0];
  return (
    <section ref={box} className="panel key-list" aria-label="Data" style={{ '--lines': lines } as CSSProperties}>
      {shown.length > 0 && (
        <dl>
          {shown.map(({ key, groups }) => (
            // A new value makes a new element, which starts the animation.
            <div
              key={key === changed ? JSON.stringify([key, groups[0]?.value]) : JSON.stringify(key)}
              className={key === changed ? 'key-row changed' : 'key-row'}
            >
              <dt>
                <Button look="link" title={`Show ${makeVisible(key)} on each node`} onClick={showAll}>
                  {shortenMiddle(makeVisible(key), MAX_KEY_LETTERS)}
                </Button>
              </dt>
              <dd>
                {groups.map(({ value, nodes, state, isUnapplied }) => (
                  <span key={nodes[0]} className={`key-group ${state}`}>
                    {value === undefined ? (
                      <em>{isUnapplied ? 'not applied' : 'missing'}</em>
                    ) : (
                      <samp title={makeVisible(value)}>{makeVisible(value)}</samp>
                    )}
                    <span title={nodes.join(' ')}>{` on ${nameHolders(view, nodes, groups.length === 1)}`}</span>
                  </span>
                ))}
              </dd>
            </div>
          ))}
        </dl>
      )}
      <div className="key-foot">
        {lines > 1 && keys.length > shown.length && (
          <Button look="link" onClick={showAll}>
            {`All ${pluralize(keys.length, 'key')}, by node`}
          </Button>
        )}
        {restarts !== undefined && (
          <p className="key-note" title={restarts}>
            {restarts}
          </p>
        )}
        <p className={showsSummary ? 'state-summary' : 'state-summary visually-hidden'} title={summary}>
          {summary}
        </p>
      </div>
    </section>
  );
}

/** `old`: the nodes have applied fewer entries than those with the newest value. `wrong`: one of them has applied as many. */
interface Group {
  readonly value: string | undefined;
  readonly nodes: readonly NodeId[];
  readonly state: 'newest' | 'old' | 'wrong';
  /** The nodes lack the key, but their logs have its entry. */
  readonly isUnapplied: boolean;
}

/** The values of a key, the newest first. */
function groupByValue(view: View, key: string): readonly Group[] {
  const nodes = nodesOf(view).filter(({ id }) => !isSilent(view, id));
  const rank = ({ lastApplied, role }: NodeView): number => lastApplied + (role === 'leader' ? 0.5 : 0);
  const newestFirst = [...nodes].sort((one, other) => rank(other) - rank(one));
  const [newest] = newestFirst;
  // `null` stands for a value that is not applied yet.
  const valueOf = (node: NodeView): string | null | undefined =>
    node.store.get(key) ?? (hasUnappliedWrite(node, newest, key) ? null : undefined);
  return [...new Set(newestFirst.map(valueOf))].map((value, place) => {
    const holders = nodes.filter((node) => valueOf(node) === value);
    const isLevel = holders.some(({ lastApplied }) => lastApplied === newest?.lastApplied);
    const state = place === 0 ? 'newest' : isLevel ? 'wrong' : 'old';
    return { value: value ?? undefined, nodes: holders.map(({ id }) => id), state, isUnapplied: value === null };
  });
}

function nameHolders(view: View, holders: readonly NodeId[], isOnlyValue: boolean): string {
  const { nodes, machines } = view.world;
  if (holders.length > 1 && isOnlyValue) {
    if (holders.length === nodes.length) return 'all nodes';
    const isRunning = (id: NodeId): boolean => machines[id]?.status === 'up';
    if (nodes.every((id) => holders.includes(id) === isRunning(id))) return 'all running nodes';
  }
  return holders.length > MAX_NAMED_NODES ? `${holders.length} nodes` : holders.join(' ');
}
