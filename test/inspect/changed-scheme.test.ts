import { describe, expect, it } from 'vitest';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import { answerOf } from '../../src/inspect/report/describe-diagnosis.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

const [SELF, PEER] = ['a1a1a1a1a1a1a1a1', 'b2b2b2b2b2b2b2b2'];
const [HTTP, HTTPS] = ['http://192.0.2.1:2380', 'https://192.0.2.1:2380'];
const NO_TLS = 'tls: first record does not look like a TLS handshake';
const REFUSED = 'dial tcp 192.0.2.2:2380: connect: connection refused';

const json = (msg: string, fields: object = {}): string => JSON.stringify({ msg, ...fields }).slice(1);

const formats = {
  text: {
    advertise: (url: string) => `I | embed: initial advertise peer URLs = ${url}`,
    list: (verb: string, url: string) => `I | etcdserver/membership: ${verb} member ${SELF} [${url}] to cluster c3`,
    raft: (text: string) => `I | raft: ${text}`,
    fail: (error: string) => `W | rafthttp: health check for peer ${PEER} could not connect: ${error}`,
    reject: `I | embed: rejected connection from "192.0.2.2:40100" (error "${NO_TLS}", ServerName "")`,
    stamp: (line: string, time: string) => `2026-10-01 ${time}.000000 ${line}`,
  },
  JSON: {
    advertise: (url: string) => json('starting an etcd server', { 'initial-advertise-peer-urls': [url] }),
    list: (verb: string, url: string) =>
      json(`${verb} member`, { 'local-member-id': SELF, [`${verb}-peer-id`]: SELF, [`${verb}-peer-urls`]: [url] }),
    raft: (text: string) => json(text),
    fail: (error: string) => json('prober detected unhealthy status', { 'remote-peer-id': PEER, error }),
    reject: json('rejected connection', { 'remote-addr': '192.0.2.2:40100', error: NO_TLS }),
    stamp: (line: string, time: string) => `{"level":"info","ts":"2026-10-01T${time}.000Z",${line}`,
  },
};

describe.each(Object.entries(formats))('a log of etcd in %s', (_, { advertise, list, raft, fail, reject, stamp }) => {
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

  it.each(['k3s', 'rke2'])('does not trust the advertised URL of %s', (product) => {
    const banner = `time="2026-10-01T09:59:59Z" level=info msg="Starting ${product} v1.30.4+${product}1"\n`;
    expect(answer([...start(HTTP, HTTPS), ...outage('EOF')], banner)?.cause?.id).toBe('unreachable-closed');
  });
});
