import { describe, expect, it } from 'vitest';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { answerOf } from '../../src/inspect/report/describe-diagnosis.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

const [SELF, PEER] = ['a1a1a1a1a1a1a1a1', 'b2b2b2b2b2b2b2b2'];
const [HTTP, HTTPS] = ['http://192.0.2.1:2380', 'https://192.0.2.1:2380'];
const NO_TLS = 'tls: first record does not look like a TLS handshake';
const REFUSED = 'dial tcp 192.0.2.2:2380: connect: connection refused';

const TLS_ALERT = String.raw`net/http: HTTP/1.x transport connection broken: malformed HTTP response "\x15\x03\x01\x00\x02\x02"`;
const TIMED_OUT = 'dial tcp 192.0.2.2:2380: i/o timeout';
const CHECK_PEERS = 'Check that the other members run. ';

const json = (msg: string, fields: object = {}): string => JSON.stringify({ msg, ...fields }).slice(1);

const formats = {
  text: {
    advertise: (url: string) => `I | embed: initial advertise peer URLs = ${url}`,
    list: (verb: string, url: string) => `I | etcdserver/membership: ${verb} member ${SELF} [${url}] to cluster c3`,
    raft: (text: string) => `I | raft: ${text}`,
    fail: (error: string) => `W | rafthttp: health check for peer ${PEER} could not connect: ${error}`,
    reject: `I | embed: rejected connection from "192.0.2.2:40100" (error "${NO_TLS}", ServerName "")`,
    rejectClient: `I | embed: rejected connection on client endpoint from "192.0.2.9:40100" (error "${NO_TLS}")`,
    loseStreams: [
      `W | rafthttp: lost the TCP streaming connection with peer ${PEER} (stream Message reader)`,
      `E | rafthttp: failed to read ${PEER} on stream Message (unexpected EOF)`,
      `I | rafthttp: peer ${PEER} became inactive (message send to peer failed)`,
    ],
    losePipeline: `E | rafthttp: failed to write ${PEER} on pipeline (EOF)`,
    stamp: (line: string, time: string) => `2026-10-01 ${time}.000000 ${line}`,
  },
  JSON: {
    advertise: (url: string) => json('starting an etcd server', { 'initial-advertise-peer-urls': [url] }),
    list: (verb: string, url: string) =>
      json(`${verb} member`, { 'local-member-id': SELF, [`${verb}-peer-id`]: SELF, [`${verb}-peer-urls`]: [url] }),
    raft: (text: string) => json(text),
    fail: (error: string) => json('prober detected unhealthy status', { 'remote-peer-id': PEER, error }),
    reject: json('rejected connection', { 'remote-addr': '192.0.2.2:40100', error: NO_TLS }),
    rejectClient: json('rejected connection on client endpoint', { 'remote-addr': '192.0.2.9:40100', error: NO_TLS }),
    loseStreams: [
      json('lost TCP streaming connection with remote peer', { 'remote-peer-id': PEER, error: 'unexpected EOF' }),
      json('peer became inactive (message send to peer failed)', {
        'peer-id': PEER,
        error: `failed to read ${PEER} on stream Message (unexpected EOF)`,
      }),
    ],
    losePipeline: json('peer became inactive (message send to peer failed)', {
      'peer-id': PEER,
      error: `failed to write ${PEER} on pipeline (EOF)`,
    }),
    stamp: (line: string, time: string) => `{"level":"info","ts":"2026-10-01T${time}.000Z",${line}`,
  },
};

describe.each(Object.entries(formats))('a log of etcd in %s', (_, format) => {
  const { advertise, list, raft, fail, reject, rejectClient, loseStreams, losePipeline, stamp } = format;
  const start = (advertised: string, added: string, ...updated: string[]): string[] => [
    advertise(advertised),
    raft(`newRaft ${SELF} [peers: [], term: 2, commit: 6, applied: 0, lastindex: 8, lastterm: 2]`),
    list('added', added),
    ...updated.map((url) => list('updated', url)),
  ];
  const outage = (...errors: string[]): string[] => [
    ...[3, 4, 5].map((term) => raft(`${SELF} became candidate at term ${term}`)),
    ...errors.map(fail),
  ];
  const leader = raft(`raft.node: ${SELF} elected leader ${PEER} at term 6`);

  function answer(lines: readonly string[], before = '') {
    const text = lines.map((line, at) => stamp(line, `10:00:${String(at).padStart(2, '0')}`)).join('\n');
    const report = readEvidence([memoryFile('etcd.log', new TextEncoder().encode(`${before}${text}\n`))]);
    return report && answerOf(report).groups[0];
  }

  const ipv6 = (url: string): string => url.replace('192.0.2.1', '[2001:db8::1]');

  it.each([
    ['from http to https', [...start(HTTPS, HTTP), ...outage('EOF')]],
    ['from https to http', [...start(HTTP, HTTP, HTTPS), ...outage(NO_TLS)]],
    ['at an IPv6 address', [...start(ipv6(HTTPS), ipv6(HTTP)), ...outage('EOF')]],
    ['in the second of two starts', [...start(HTTP, HTTP), leader, ...start(HTTPS, HTTP), ...outage('EOF')]],
    ['in a call to a peer', outage(NO_TLS)],
    ['in a call from a peer', [...outage(REFUSED, 'EOF'), reject]],
    ['in a call from a peer, and an alert of TLS', [...outage(TLS_ALERT), reject]],
    ['in its own URLs, and an alert of TLS', [...start(HTTPS, HTTP), ...outage(TLS_ALERT)]],
    ['after the others, which have led meanwhile', [...start(HTTPS, HTTP), leader, ...loseStreams, ...outage('EOF')]],
    ['in a call before a probe without an error', [...start(HTTPS, HTTP), ...outage('EOF', '<nil>')]],
    ['in a call before a lost stream', [...start(HTTPS, HTTP), ...outage('EOF'), ...loseStreams]],
  ])('shows a change of the scheme %s, and gets steps that destroy nothing', (_name, lines) => {
    const { cause, steps = [] } = answer(lines) ?? {};
    const risks = steps.map(({ risk }) => risk).filter((risk) => risk !== 'looks');
    expect([cause?.id, risks]).toEqual(['changed-scheme', ['changes', 'changes']]);
  });

  it.each([
    ['the member list was updated', [...start(HTTPS, HTTP, HTTPS), ...outage('EOF')]],
    [
      'the last start has the old scheme',
      [...start(HTTPS, HTTP), ...outage(NO_TLS), ...start(HTTP, HTTP), ...outage('EOF')],
    ],
    [
      'the last start lacks its settings',
      [...start(HTTPS, HTTP), leader, ...start(HTTP, HTTP).slice(1), ...outage('EOF')],
    ],
    ['the port differs too', [...start(`${HTTPS}1`, HTTP), ...outage('EOF')]],
    ['the member has a leader', [...start(HTTPS, HTTP), leader, fail('EOF'), reject]],
    [
      'a client uses the wrong scheme while certificates are refused',
      [...outage('remote error: tls: bad certificate'), reject],
    ],
    ['a client uses the wrong scheme while its own URLs agree', [...start(HTTPS, HTTPS), ...outage('EOF'), reject]],
    ['a client uses the wrong scheme while the peers are down', [...outage('EOF', REFUSED), reject]],
  ])('does not blame the scheme if %s', (_name, lines) => {
    expect(answer(lines)?.cause?.id).toMatch(/^unreachable-/);
  });

  const died = [leader, ...loseStreams];

  it.each([
    ['it has only lost its streams', [...died, ...outage()]],
    ['they have died during a request', [leader, losePipeline, ...outage()]],
    ['its calls are refused', [...died, ...outage(REFUSED)]],
    ['its calls time out', [...died, ...outage(TIMED_OUT)]],
    ['it loses a stream after a refused call', [leader, ...outage(REFUSED), ...loseStreams]],
    ['its calls are refused after a restart', outage('EOF', REFUSED)],
  ])('gives dead peers their cause and steps despite a probe or an old flag, if %s', (_name, lines) => {
    const adviceOf = (all: readonly string[]) => {
      const { cause, steps = [] } = answer(all) ?? {};
      return [cause?.id, ...steps.map(({ text }) => text)];
    };
    const plain = adviceOf(lines);
    expect(plain[0]).toMatch(/^unreachable-/);
    expect(adviceOf([...lines, reject])).toEqual(plain);
    const withOldFlag = [...start(HTTP, HTTP, HTTPS), ...lines];
    expect(adviceOf(withOldFlag)).toEqual(adviceOf([...start(HTTPS, HTTP, HTTPS), ...lines]));
    expect(answer(withOldFlag)?.others.map(({ text }) => text)).toContainEqual(
      expect.stringContaining('was started with http for its peers, but the member list holds https'),
    );
  });

  it('takes no line of the client endpoint as evidence', () => {
    expect(answer([...outage('EOF'), rejectClient])?.cause?.id).toBe('unreachable-closed');
    const { lines = [] } = answer([...outage('EOF'), reject, rejectClient])?.cause ?? {};
    expect(lines.map(({ text }) => text)).toEqual([expect.stringContaining('192.0.2.2:40100')]);
  });

  it.each([
    ['only a rejected handshake', [...outage('EOF'), reject], true],
    ['the error of a call', [...outage(NO_TLS), reject], false],
  ])('advises checking the peers first only if needed, for %s', (_name, lines, isNeeded) => {
    expect(answer(lines)?.steps[0]?.text).toMatch(new RegExp(`^${isNeeded ? CHECK_PEERS : ''}Compare http and https`));
  });

  it.each(['k3s', 'rke2'])('does not trust the advertised URL of %s', (product) => {
    const banner = `time="2026-10-01T09:59:59Z" level=info msg="Starting ${product} v1.30.4+${product}1"\n`;
    expect(answer([...start(HTTP, HTTPS), ...outage('EOF')], banner)?.cause?.id).toBe('unreachable-closed');
  });
});
