import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { MembershipChange } from '../../../../src/core/raft/membership-change.ts';
import { MAX_MEMBERS } from '../../../../src/core/raft/types.ts';
import { type RunningServer, startServer } from '../api/running-server.ts';
import { parseHostPort } from '../../../../src/adapter/server/config/addresses.ts';
import { fetchAsUser } from '../api/as-user.ts';

let running: RunningServer;
beforeAll(async () => {
  running = await startServer();
  // A leader changes members only after its first commit.
  await fetchAsUser(`${running.url}/kv/k`, { method: 'PUT', body: 'v' });
});
afterAll(() => running.close());

describe('A membership change', () => {
  it('cannot name a host of more than 253 characters', () => {
    expect(parseHostPort(`${'a'.repeat(253)}:1`)).toBeDefined();
    expect(parseHostPort(`${'a'.repeat(254)}:1`)).toBeUndefined();
  });

  it('ignores the disks that its caller names', async () => {
    const { node } = running.server;
    const result = await node.changeMembership({ type: 'add-learner', node: 'n9', disks: { n9: 'invented' } });
    expect(result).toEqual({ type: 'accepted' });
    expect(JSON.stringify(node.core.configuration)).not.toContain('invented');
  });

  it.each<MembershipChange>([
    { type: 'add-voter', node: 'n8', force: true },
    { type: 'set-voters', voters: ['n1', 'n8'], autoLeave: true, force: true },
  ])('of the type $type cannot make an unconnected node a voter at once', async (change) => {
    expect(await running.server.node.changeMembership(change)).toMatchObject({ reason: 'not-connected' });
  });

  it('with too many voters is refused before any of them is contacted', async () => {
    const { node } = running.server;
    const contact = vi.spyOn(node.transport, 'contact');
    const voters = Array.from({ length: MAX_MEMBERS + 1 }, (_, at) => `n${at + 1}`);
    const result = await node.changeMembership({ type: 'set-voters', voters, autoLeave: true });
    expect(result).toMatchObject({ reason: 'not-understood' });
    expect(contact.mock.calls.length).toBe(0);
  });
});
