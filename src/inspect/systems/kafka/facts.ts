import type { FactPattern } from '../../model/fact.ts';
import { networkReasonIn } from '../../facts/fields.ts';
import { rowOfPattern, rowOfWords } from '../fact-row.ts';
import { nameNode, readTransition } from './transition.ts';

// Producers and consumers write the same lines about connections. Only those of the RaftManager are about the quorum.
export const facts: readonly FactPattern[] = [
  rowOfPattern(['[RaftManager '], /\[RaftManager (?:id|nodeId)=(\d+)\]/, ([id]) => [
    { type: 'self', name: nameNode(id) },
  ]),
  rowOfPattern(['Completed transition to '], /Completed transition to (\w+\(.*)/, ([states = '']) =>
    readTransition(states),
  ),
  rowOfWords(['Election has timed out, backing off'], { type: 'election-times-out' }),
  rowOfWords(['Become candidate due to fetch timeout', 'Prospective state due to fetch timeout'], {
    type: 'no-leader',
  }),
  rowOfPattern(['Insufficient remaining votes'], /rejected by \[([\d, ]+)\]/, ([ids = '']) =>
    ids.split(', ').map((id) => ({ type: 'gets-vote', peer: nameNode(id), isGranted: false })),
  ),
  rowOfWords(['Did not receive fetch request from the majority'], {
    type: 'steps-down',
    reason: 'no-majority',
    wasLeader: true,
  }),
  rowOfPattern(
    ['Connection to node '],
    /RaftManager .*Connection to node (-?\d+) \(([^/)]*)\/([^)]*):(\d+)\) (?:could not be|failed auth|terminated during)/,
    ([id, host, ip, port], text) => [
      {
        type: 'unreachable',
        peer: namePeer(id),
        address: `${host === '' ? ip : host}:${port}`,
        reason: networkReasonIn(text),
      },
    ],
  ),
  rowOfPattern(
    ['Error connecting to node '],
    /RaftManager .*Error connecting to node (\S+) \(id: (-?\d+)/,
    ([address, id], text) => [{ type: 'unreachable', peer: namePeer(id), address, reason: networkReasonIn(text) }],
  ),
  rowOfPattern(
    ['Disconnecting from node '],
    /RaftManager .*Disconnecting from node (\d+) due to [a-z ]*timeout/,
    ([id]) => [{ type: 'unreachable', peer: nameNode(id), reason: 'timeout' }],
  ),
  rowOfPattern(['INCONSISTENT_CLUSTER_ID in '], /\bsource(?:Id=|=\S+ \(id: )(\d+)/, ([id]) => [
    { type: 'unreachable', peer: nameNode(id), reason: 'other-cluster' },
  ]),
  rowOfWords(['Registered kafka:type=kafka.Log4jController'], { type: 'starts', isBeforeRaft: true }),
  rowOfPattern(['Beginning graceful shutdown'], /RaftManager /, () => [{ type: 'stops' }]),
  rowOfWords(['Encountered fatal fault', 'Exiting Kafka due to fatal exception'], { type: 'fatal' }),
];

/** A bootstrap server has a negative number in place of its ID. */
function namePeer(id = ''): string | undefined {
  return id.startsWith('-') ? undefined : nameNode(id);
}
