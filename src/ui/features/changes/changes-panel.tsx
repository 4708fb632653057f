import { ArrowRight, Pin } from 'lucide-react';
import { useMemo } from 'react';
import { compareViews, type NodeChanges } from '../../../core/timeline/describe/changes.ts';
import { describeActionOnScreen } from '../../../play/narration/names/event-words.ts';
import { describeWhole } from '../../../core/timeline/describe/joined-actions.ts';
import { describeBriefly } from '../../../core/timeline/describe/name-action.ts';
import { initialView } from '../../../core/timeline/view/fold.ts';
import { termColor, type TermHues } from '../../../core/timeline/view/term-hues.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { Button } from '../../widgets/button.tsx';
import { capitalize, countOf, secondsOf } from '../../../core/base/text.ts';
import type { ActionMark } from '../../../core/timeline/view/outline.ts';
import { joinParts } from '../../views/diagram/marks.ts';
import './changes.css';

/** The most actions that are listed. */
const MAX_LISTED = 3;

/** Lists the changes of each node between the marked moment, or the last fault, and the moment shown. */
export function ChangesPanel() {
  const store = usePlaygroundStore();
  const marked = usePlayground((playground) => playground.marked);
  const shown = usePlayground(({ view }) => view);
  const faultIndex = usePlayground(lastFaultIndex);
  const since = useMemo(() => marked ?? viewBefore(store.getState(), faultIndex), [marked, faultIndex, store]);
  const [before, after] = since.eventCount <= shown.eventCount ? [since, shown] : [shown, since];
  const nodes = compareViews(before, after);
  const unchanged = nodes.filter(({ changes }) => changes.length === 0).map(({ node }) => node);
  return (
    <section className="panel changes" aria-label="What changed">
      <div className="changes-scroll">
        <div className="changes-head">
          <p>
            {'From '}
            <Moment view={before} />
            {' to '}
            <Moment view={after} />
            {marked === undefined && faultIndex !== undefined && <span className="note"> since the last fault</span>}
          </p>
          {marked !== undefined && (
            <Button look="quiet" onClick={() => store.setState({ marked: undefined })}>
              Since the last fault
            </Button>
          )}
          <Button
            icon={Pin}
            title="Compare every moment that you show with this one"
            onClick={() => store.setState({ marked: store.getState().view })}
          >
            Compare with this moment
          </Button>
        </div>
        <div className="changes-list">
          <Done before={before} after={after} />
          <dl>
            {nodes
              .filter(({ changes }) => changes.length > 0)
              .map((node) => (
                <NodeRow key={node.node} {...node} hues={after.termHues} />
              ))}
          </dl>
          {unchanged.length === nodes.length ? (
            <p className="note">Nothing changed. Show another moment, or let the cluster run.</p>
          ) : (
            unchanged.length > 0 && <p className="note">{`Unchanged: ${unchanged.join(', ')}.`}</p>
          )}
        </div>
      </div>
    </section>
  );
}

/** A moment that a click shows. */
function Moment({ view: { atUs, eventCount } }: { readonly view: View }) {
  const actions = useActions();
  return (
    <Button look="link" title="Show this moment" onClick={() => actions.rewind(Math.max(0, eventCount - 1))}>
      {`${secondsOf(atUs)} s`}
    </Button>
  );
}

function NodeRow({ node, changes, hues }: NodeChanges & { readonly hues: TermHues }) {
  return (
    <div>
      <dt>{node}</dt>
      <dd>
        {changes.map(({ what, from, to }) => (
          <span key={what} className="change">
            <span className="note">{what}</span> {from}
            <ArrowRight size={14} aria-hidden="true" />
            <span className="visually-hidden"> to </span>
            <strong style={what === 'term' ? { color: termColor(Number(to), hues) } : undefined}>{to}</strong>
          </span>
        ))}
      </dd>
    </div>
  );
}

/** The actions between the two moments. A crash is a failure of this machine, not an action of the person. */
function Done({ before, after }: { readonly before: View; readonly after: View }) {
  const timeline = usePlayground(({ liveTimeline }) => liveTimeline);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const done = joinParts(
    timeline.outline.actions.filter(({ index }) => index >= before.eventCount && index < after.eventCount),
  );
  const observed = done.filter(
    ({ action, isContact, isPageAway }) => action.type === 'crash' || (isContact ?? isPageAway) === true,
  );
  const own = done.filter((mark) => !observed.includes(mark));
  const more = own.length - MAX_LISTED;
  const names = own
    .slice(-MAX_LISTED)
    .map(({ action, atUs, before: world, whole }) =>
      whole === undefined ? describeBriefly(action, world && { world, atUs }) : describeWhole(whole),
    );
  return (
    <>
      {own.length > 0 && <p>{`You: ${more > 0 ? `${countOf(more)} actions, then ` : ''}${names.join(', then ')}.`}</p>}
      {observed.slice(-MAX_LISTED).map((mark) => (
        <p key={mark.index}>{tellObserved(mark, isReal)}</p>
      ))}
    </>
  );
}

function tellObserved({ action, isContact, isPageAway }: ActionMark, isReal: boolean): string {
  if (isPageAway === true) return 'The page was away.';
  if (isContact === true && 'node' in action) return `${action.node} answers again.`;
  return `${capitalize(describeActionOnScreen(action, isReal))}.`;
}

/** The last action at or before the moment shown. Undefined if there is none. */
function lastFaultIndex({ liveTimeline, cursor = Infinity }: Playground): number | undefined {
  return liveTimeline.outline.actions.filter(({ index }) => index <= cursor).at(-1)?.index;
}

/** The view before that event. If it is dropped, the oldest one that the page holds. */
function viewBefore({ timeline, config }: Playground, index = 0): View {
  return index === 0 ? initialView(config) : timeline.viewAfter(index - 1);
}
