import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { patient, type RunningServer, startServers } from '../../adapter/server/api/running-server.ts';
import { runInProcess } from '../run-in-process.ts';

const tokenOf = (node: string): string => `the-token-of-node-${node}`;

let nodes: readonly RunningServer[] = [];
let [leaderUrl, followerUrl] = ['', ''];
beforeAll(async () => {
  nodes = await startServers(
    2,
    (node) => `token: ${tokenOf(node)}\npeerSecret: the-secret-of-both`,
    undefined,
    patient,
  );
  [leaderUrl = '', followerUrl = ''] = nodes.map(({ url }) => url);
  const [first, second] = nodes.map(({ server }) => server.node);
  await eventually('both nodes exchange messages', () => {
    const areMembers = [first, second].every((node) => node?.core.configuration.voters.length === 2);
    return areMembers && first?.status().peers[0]?.connected === true ? true : undefined;
  });
  first?.timeOutNow();
  await eventually('n2 follows n1', () => (second?.status().leader === 'n1' ? true : undefined));
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => Promise.all(nodes.map((node) => node.close())));

describe('A command for a cluster whose nodes have different tokens', () => {
  it('shows which nodes refuse the token', async () => {
    vi.stubEnv('WHITEWATER_TOKEN', tokenOf('n2'));
    const { out } = await runInProcess(['status', '--url', followerUrl]);
    expect(out).toMatch(/^n1 +unauthorized /m);
    expect(out).toContain('n1 answers, but refuses the token.');
    const json = await runInProcess(['status', '--json', '--url', followerUrl]);
    expect(JSON.parse(json.out)).toMatchObject({ nodes: [{ role: 'unauthorized' }, { role: 'follower' }] });
  });

  it('names the leader that refuses the token of a forwarded request', async () => {
    vi.stubEnv('WHITEWATER_TOKEN', tokenOf('n2'));
    const note = `The leader n1 refuses the token, so nothing was changed. Send the request to ${leaderUrl} with the token of n1.\n`;
    expect(await runInProcess(['transfer', 'n2', '--url', followerUrl])).toEqual({ code: 2, out: '', note });
  });
});
