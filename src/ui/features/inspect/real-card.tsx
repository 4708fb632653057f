import { ChevronDown, Server } from 'lucide-react';
import { Popover } from 'radix-ui';
import type { RealNode, RealTime } from '../../../play/control/real-status.ts';
import { useActions, useThrottledSelector } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { pluralize } from '../../../core/base/text.ts';
import { keepMovedFocus } from '../../widgets/keep-moved-focus.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { measuredRoundTrips } from '../../../play/control/measured-round-trips.ts';
import { findWorldWarnings } from '../../../core/timeline/timing/timing-warnings.ts';
import { presentConfiguration } from '../../../core/timeline/view/membership.ts';
import './cards.css';

/** The interval at which the figures are redrawn, in milliseconds. */
const INTERVAL_MS = 1_000;

/** Names the real cluster and its rates. Its nodes, and joining it with this tab, are one click away. */
export function RealCard() {
  const { attempt, clusters, show } = useActions();
  const real = useThrottledSelector(({ clock }) => clock.real, INTERVAL_MS);
  const warning = useThrottledSelector(
    ({ liveTimeline: { view }, config, clock }) =>
      clock.real &&
      findWorldWarnings(view.world, config, presentConfiguration(view).voters, measuredRoundTrips(clock.real))[0],
    INTERVAL_MS,
  );
  if (real === undefined) return null;
  const { messages, committed } = real.rates;
  return (
    <GuideCard
      className="real"
      icon={Server}
      title={real.hosted === undefined ? `Cluster ${real.cluster}` : 'Real cluster'}
      isTitleName
      aria-label="Real cluster"
      tools={
        <>
          {real.hosted !== undefined && real.member === undefined && (
            <Button look="quiet" title="Run a node of this cluster in this tab" onClick={() => show('join-as-node')}>
              Run a node
            </Button>
          )}
          <Details real={real} />
          <Button look="quiet" onClick={() => attempt(() => clusters.detach())}>
            Detach
          </Button>
        </>
      }
    >
      {real.nodes.some(({ isConnected }) => isConnected) ? (
        <p className="note">
          {pluralize(messages, 'message')} and {pluralize(committed, 'commit')} a second.
          {real.member !== undefined && ` This tab is ${real.member}.`}
        </p>
      ) : (
        <p className="field-error" role="status">
          <Translatable>No node can be reached. This page keeps trying.</Translatable>
        </p>
      )}
      {/* Its measured times keep changing, so it is not translated. */}
      {warning !== undefined && <p className="timing-warning">{warning}</p>}
    </GuideCard>
  );
}

function Details({ real }: { readonly real: RealTime }) {
  const tlsReason = real.unsupported.others?.['tls'];
  const isForeign = real.nodes.some(({ facts = [] }) => facts.length > 0);
  return (
    <Popover.Root>
      <Popover.Trigger asChild>
        <Button look="quiet">
          Details
          <ChevronDown size={16} aria-hidden="true" />
        </Button>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className="popover real-details"
          aria-label="Details of the real cluster"
          align="end"
          sideOffset={6}
          collisionPadding={8}
          onCloseAutoFocus={keepMovedFocus}
        >
          <div>
            <h2>Real cluster</h2>
            <Translatable as="p" className="lead">
              Processes in real time, shown 0.1 s late. Pause stops only the view.
            </Translatable>
          </div>
          <table>
            {!isForeign && (
              <thead>
                <tr>
                  <th scope="col">Node</th>
                  <th scope="col" title="The time of a round trip from this page">
                    Round trip (ms)
                  </th>
                  <th scope="col" title="How far its clock is ahead of this page’s, with the error of that measurement">
                    Clock (ms)
                  </th>
                </tr>
              </thead>
            )}
            <tbody>
              {real.nodes.map((node) => (
                <NodeRow key={node.id} node={node} />
              ))}
            </tbody>
          </table>
          {tlsReason !== undefined && (
            <Translatable as="p" className="note">
              {tlsReason}
            </Translatable>
          )}
          {real.hosted === undefined && <Membership real={real} />}
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}

function Membership({ real }: { readonly real: RealTime }) {
  const { attempt, clusters } = useActions();
  const reason = real.unsupported.others?.['join'];
  if (real.member !== undefined) {
    return (
      <div className="guide-buttons">
        <Button onClick={() => attempt(() => clusters.leave())}>Leave the cluster</Button>
      </div>
    );
  }
  if (reason !== undefined) {
    return (
      <Translatable as="p" className="note">
        {reason}
      </Translatable>
    );
  }
  return (
    <div className="guide-buttons" role="group" aria-label="Join with this tab">
      <Translatable as="p" className="note">
        This tab can run a node of the cluster.
      </Translatable>
      {[false, true].map((voter) => (
        <Button key={String(voter)} onClick={() => attempt(() => clusters.join(voter))}>
          {voter ? 'Join as a voter' : 'Join as a learner'}
        </Button>
      ))}
    </div>
  );
}

function NodeRow({ node }: { readonly node: RealNode }) {
  const { id, address, facts = [], isRemoved, isConnected, roundTripUs, clockAheadUs, clockDoubtUs, dropped } = node;
  const lost = dropped === 0 ? '' : ` The node dropped ${pluralize(dropped, 'event')} because there were too many.`;
  const where = `${id} at ${address ?? 'an unknown address'}.${lost}`;
  if (facts.length > 0) {
    return (
      <tr title={where}>
        <th scope="row">{id}</th>
        <td className="real-facts">
          {[...facts, ...(isConnected || isRemoved === true ? [] : ['not reachable'])].map((fact) => (
            <span key={fact}>{fact}</span>
          ))}
        </td>
      </tr>
    );
  }
  return (
    <tr title={where}>
      <th scope="row">{id}</th>
      {isConnected && address !== undefined ? (
        <>
          <td>{milliseconds(roundTripUs)}</td>
          <td>
            {signed(clockAheadUs)} ± {milliseconds(clockDoubtUs)}
          </td>
        </>
      ) : (
        <td colSpan={2}>{address !== undefined ? 'not reachable' : isConnected ? 'in a tab' : 'in a closed tab'}</td>
      )}
    </tr>
  );
}

function milliseconds(us: number | undefined): string {
  return us === undefined ? '?' : (us / 1_000).toFixed(us < 100_000 ? 1 : 0);
}

function signed(us: number | undefined): string {
  if (us === undefined) return '?';
  const text = (Math.abs(us) / 1_000).toFixed(1);
  // A value that rounds to zero has no sign.
  if (text === '0.0') return text;
  return `${us < 0 ? '−' : '+'}${text}`;
}
