import { Button } from '../../widgets/button.tsx';
import type { RealNode } from '../../../cluster/cluster-control.ts';
import { pluralize } from '../../../timeline/words.ts';
import { useActions, useThrottledSelector } from '../../shell/hooks.ts';
import './real.css';

/** The interval at which the figures are redrawn, in milliseconds. */
const INTERVAL_MS = 1_000;

/** The nodes of a real cluster, this page's connections to them, and their rates. */
export function RealPanel() {
  const { attempt, clusters } = useActions();
  const real = useThrottledSelector(({ clock }) => clock.real, INTERVAL_MS);
  if (real === undefined) return null;
  const { others: reasons = {} } = real.unsupported;
  const isForeign = real.nodes.some(({ facts = [] }) => facts.length > 0);
  return (
    <section className="side-panel real" aria-label="Real cluster">
      <header>
        <h2>Real cluster</h2>
        <Button onClick={() => attempt(() => clusters.detach())}>Detach</Button>
      </header>
      <p>
        <strong>{real.cluster}</strong>: processes in real time, shown 0.1 s late. Pause stops only the view.
      </p>
      <div className="real-nodes">
        <table>
          {!isForeign && (
            <thead>
              <tr>
                <th scope="col">node</th>
                <th scope="col" title="The time of a round trip from this page">
                  trip (ms)
                </th>
                <th scope="col" title="How far its clock is ahead of this page’s, with the error of that measurement">
                  clock (ms)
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
        {reasons['tls'] !== undefined && <p>{reasons['tls']}</p>}
      </div>
      {real.nodes.some(({ isConnected }) => isConnected) ? (
        <p>
          {pluralize(real.rates.messages, 'message')}, {pluralize(real.rates.committed, 'commit')}/s
        </p>
      ) : (
        <p role="status">No node can be reached. This page keeps trying.</p>
      )}
      {real.member === undefined ? (
        <div className="real-member" role="group" aria-label="Join with this tab" title={reasons['join']}>
          {[false, true].map((voter) => (
            <Button
              key={String(voter)}
              disabled={reasons['join'] !== undefined}
              onClick={() => attempt(() => clusters.join(voter))}
            >
              {voter ? 'Join as a voter' : 'Join as a learner'}
            </Button>
          ))}
        </div>
      ) : (
        <div className="real-member">
          <p>This tab is {real.member}.</p>
          <Button onClick={() => attempt(() => clusters.leave())}>Leave the cluster</Button>
        </div>
      )}
    </section>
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
