import { User } from 'lucide-react';
import { hasDeviceNames } from '../../../play/narration/names/devices.ts';
import { memo } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { usePlayground } from '../../state/hooks.ts';
import { lazyPart } from '../../state/lazy-part.tsx';
import { CLIENT_RADIUS, type Point, type StageLayout } from './geometry.ts';
import { NodeMark } from './node-mark.tsx';

export const NameTags = lazyPart('The names', async () => (await import('./name-tags.tsx')).NameTags);
const OpenRequests = lazyPart('The open requests', async () => (await import('./open-requests.tsx')).OpenRequests);

interface NodeLayerProps {
  readonly layout: StageLayout;
  /** The node that takes the Tab key. */
  readonly tabStop?: NodeId;
  /** The nodes that the cut which a person prepares would take from the others. */
  readonly picked?: readonly NodeId[] | undefined;
  readonly hasClients?: boolean;
}

/** The nodes and the clients. They lie above the messages, which so land in them. */
export const NodeLayer = memo(function NodeLayer({ layout, tabStop, picked, hasClients = true }: NodeLayerProps) {
  const hasDevices = usePlayground(({ clock }) => hasDeviceNames(clock));
  const person = layout.clients.find(({ id }) => id === 'c1');
  return (
    <svg className="stage-drawing">
      <defs>
        {['hatch', 'hatch-leader'].map((id) => (
          <pattern key={id} id={id} width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
            <line className={`${id}-line`} x1="1" y1="0" x2="1" y2="7" />
          </pattern>
        ))}
      </defs>
      {hasDevices && layout.labels === 'none' && <NameTags layout={layout} />}
      {layout.nodes.map((place) => (
        <NodeMark
          key={place.id}
          layout={layout}
          place={place}
          isTabStop={place.id === tabStop}
          isPicked={picked?.includes(place.id) === true}
        />
      ))}
      {hasClients && layout.clients.map((place) => <ClientMark key={place.id} place={place} />)}
      {hasClients && !layout.isGuided && person !== undefined && (
        <OpenRequests load="later" layout={layout} client={person} />
      )}
    </svg>
  );
});

/** A client beside the ring, filled while it waits for an answer. */
function ClientMark({ place }: { readonly place: Point & { readonly id: string } }) {
  // From the last one on, because all others have an outcome most of the time.
  const isWaiting = usePlayground(
    ({ view: { traffic, requests } }) =>
      traffic.pending > 0 &&
      requests.findLast(({ client, outcome }) => client === place.id && outcome === undefined) !== undefined,
  );
  return (
    <g className="client-mark" data-waiting={isWaiting ? '' : undefined} transform={`translate(${place.x} ${place.y})`}>
      <circle className="client-hull" r={CLIENT_RADIUS} />
      <User x={-9} y={-9} size={18} />
      <text y={CLIENT_RADIUS + 17}>{place.id === 'c1' ? 'You' : place.id}</text>
    </g>
  );
}
