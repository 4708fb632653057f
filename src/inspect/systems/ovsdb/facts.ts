import type { Fact, FactPattern } from '../../model/fact.ts';
import { networkReasonIn } from '../../facts/fields.ts';
import { rowOfPattern, rowOfWords } from '../fact-row.ts';

/** Other programs of Open vSwitch write these lines, too. */
const common: readonly FactPattern[] = [
  // Tools such as ovsdb-client number their lines too, and a container has all of them in one log.
  rowOfWords(['|00001|vlog|', '|00001|raft|', '|00001|ovsdb_server|'], { type: 'starts' }),
  // A failed attempt is always to an address that this server has dialled. A dropped connection can be that of a client.
  rowOfPattern(
    [': connection attempt '],
    /\|(?:tcp|ssl):(\S+): connection attempt (?:failed|timed out)/,
    ([address], text) => [{ type: 'unreachable', address, reason: networkReasonIn(text) }],
  ),
  rowOfPattern([': connected'], /\|(?:tcp|ssl):(\S+): connected/, ([address]) => [{ type: 'reaches', address }]),
  rowOfPattern(['Unreasonably long '], /Unreasonably long (\d+)ms poll interval/, ([ms]) => [
    { type: 'slow', what: 'request', ms: Number(ms) },
  ]),
  // SIGHUP, SIGINT and SIGTERM ask for the end.
  rowOfPattern(['terminating with signal'], /terminating with signal (\d+)/, ([signal = '']) => [
    { type: ['1', '2', '15'].includes(signal) ? 'stops' : 'fatal' },
  ]),
];

export const facts: readonly FactPattern[] = [
  ...common.map((row) => ({ ...row, isGeneric: true })),
  rowOfPattern(['local server ID is '], /local server ID is ([0-9a-f]{4})\b/, ([id]) => [{ type: 'self', id }]),
  rowOfPattern(
    ['starting election'],
    /\bterm (\d+): (\d+ ms timeout expired, )?starting election(?: \((pre-vote|vote)\))?/,
    ([term, timeout, round]) => {
      const campaign: Fact = { type: 'campaigns', term: Number(term), isPreVote: round === 'pre-vote' };
      if (timeout !== undefined || round === 'vote') return [campaign];
      // A leader without a majority campaigns at once. In versions without pre-vote, the target of a transfer writes the same line.
      return [{ type: 'steps-down', reason: round === undefined ? 'unknown' : 'no-majority' }, campaign];
    },
  ),
  rowOfPattern(['elected leader by'], /\bterm (\d+): elected leader by/, ([term]) => [
    { type: 'leads', term: Number(term) },
  ]),
  rowOfPattern(['is leader for term'], /\bserver ([0-9a-f]{4}) is leader for term (\d+)/, ([leader, term]) => [
    { type: 'learns-leader', leader, term: Number(term) },
  ]),
  rowOfWords(['ignoring vote request received as leader'], { type: 'refuses-vote', reason: 'has-leader' }),
  rowOfWords(['Transferring leadership to write a snapshot'], {
    type: 'steps-down',
    reason: 'transfer',
    wasLeader: true,
  }),
  rowOfPattern(['starting to add server'], /\(([0-9a-f]{4}) at (?:tcp|ssl):([^\s)]+)\)/, ([id, address]) => [
    { type: 'peer', id, address },
  ]),
  rowOfPattern(['learned remote address'], /learned remote address (?:tcp|ssl):(\S+)/, ([address]) => [
    { type: 'reaches', address },
  ]),
  rowOfWords(['starting to leave cluster'], { type: 'hands-over' }),
  rowOfPattern(['|raft|INFO|', '|raft|WARN|'], /\b(?:server|cluster) /, (_, text) =>
    Array.from(text.matchAll(/\b(?:server|cluster)(?: ID)? ([0-9a-f]{4})\b/g), ([, id = '']) => ({
      type: 'knows-id',
      id,
    })),
  ),
  rowOfWords(['because storage disconnected permanently'], { type: 'stops' }),
];
