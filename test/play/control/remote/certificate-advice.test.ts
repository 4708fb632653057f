import { expect, it } from 'vitest';
import { CertificateAdvice } from '../../../../src/play/control/remote/nodes/certificate-advice.ts';
import { NodeConnections } from '../../../../src/play/control/remote/nodes/node-connections.ts';

/** The page has reached only n1. Returns what it says while n1 hears that node for some seconds. */
function listAdvice(scheme: string, heard: string, seconds: number): readonly string[] {
  const connections = new NodeConnections();
  for (const number of [1, 2, 3]) {
    const clock = { aheadUs: number === 1 ? 0 : undefined };
    connections.set(`n${number}`, { address: `${scheme}://10.0.0.${number}:4101`, isAttached: false, clock } as never);
  }
  const told: string[] = [];
  const advice = new CertificateAdvice(connections, (message) => told.push(message));
  for (let second = 0; second <= seconds; second += 1) advice.noteLifeSign(heard, second * 1_000_000);
  return told;
}

it('names the addresses of the nodes that the page has never reached, once a peer keeps hearing one', () => {
  expect(listAdvice('wss', 'n2', 9)).toEqual([
    'n2 runs, but this page cannot reach it. If the nodes use TLS, open https://10.0.0.2:4101 and https://10.0.0.3:4101, accept each certificate, and return here.',
  ]);
});

it('says nothing while the page still connects, without TLS, or of a node that it has reached before', () => {
  expect([listAdvice('wss', 'n2', 1), listAdvice('ws', 'n2', 9), listAdvice('wss', 'n1', 9)].flat()).toEqual([]);
});
