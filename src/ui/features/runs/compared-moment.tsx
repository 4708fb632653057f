import { isListed } from '../../../core/timeline/view/step.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { lastIndexOf, type View } from '../../../core/timeline/view/view.ts';
import { describeOnScreen } from '../../../play/narration/names/event-words.ts';
import { secondsOf } from '../../../core/base/text.ts';

export const runNames = ['First run', 'Second run'] as const;

/** The state of each node in both runs. Rows that differ are marked. */
export function NodeTable({ atUs, views }: { readonly atUs: number; readonly views: readonly View[] }) {
  const nodes = [...new Set(views.flatMap(({ world }) => world.nodes))];
  return (
    <table className="compare-wide compare-nodes">
      <thead>
        <tr>
          <th scope="col">{`At ${secondsOf(atUs)}\u00A0s`}</th>
          {runNames.map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {nodes.map((node) => {
          const states = views.map((view) => stateOf(view, node));
          return (
            <tr key={node} data-different={states[0] === states[1] ? undefined : ''}>
              <th scope="row">{node}</th>
              {runNames.map((name, place) => (
                <td key={name}>{states[place]}</td>
              ))}
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function stateOf({ nodes, world }: View, id: string): string {
  const node = nodes[id];
  const machine = world.machines[id];
  if (node === undefined || machine === undefined) return 'not started';
  const state = machine.status === 'up' ? node.role : machine.status;
  return `${state}, term ${node.term}, log up to ${lastIndexOf(node)}, committed ${node.commitIndex}`;
}

/** How many events are listed before and after the moment shown. */
const LISTED_BEFORE = 3;
const LISTED_AFTER = 4;

interface EventsAroundProps {
  readonly name: string;
  readonly timeline: Timeline;
  readonly atUs: number;
  readonly show: (atUs: number) => void;
}

export function EventsAround({ name, timeline, atUs, show }: EventsAroundProps) {
  const last = timeline.indexAt(atUs);
  const indexes = [
    ...listedFrom(timeline, last, -1, LISTED_BEFORE).reverse(),
    ...listedFrom(timeline, last + 1, 1, LISTED_AFTER),
  ];
  return (
    <section className="compare-events" aria-label={`Events of the ${name.toLowerCase()}`}>
      <h3>{name}</h3>
      <ol>
        {indexes.map((index) => {
          const event = timeline.at(index);
          if (event === undefined) return null;
          return (
            <li key={index} data-later={event.atUs > atUs ? '' : undefined}>
              <button type="button" onClick={() => show(event.atUs)}>
                <span className="note">{secondsOf(event.atUs)}</span>{' '}
                <span>{describeOnScreen(event, { isFile: false }).text}</span>
              </button>
            </li>
          );
        })}
      </ol>
    </section>
  );
}

/** The indexes of the next events without heartbeats and timers, in that direction. */
function listedFrom(timeline: Timeline, from: number, direction: 1 | -1, count: number): number[] {
  const found: number[] = [];
  for (let index = from; found.length < count; index += direction) {
    const event = timeline.at(index);
    if (event === undefined) break;
    if (isListed(timeline, index)) found.push(index);
  }
  return found;
}

/** The moments of the listed events just before and after that one. */
export function neighboursOf(timeline: Timeline, atUs: number): readonly number[] {
  const before = listedFrom(timeline, timeline.indexAt(atUs - 1), -1, 1);
  const after = listedFrom(timeline, timeline.indexAt(atUs) + 1, 1, 1);
  return [...before, ...after].flatMap((index) => timeline.at(index)?.atUs ?? []);
}
