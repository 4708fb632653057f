import { afterEach, expect, it, vi } from 'vitest';
import { hasLeft } from '../../../src/adapter/protocol/hosted/roster.ts';
import { Machine, type MachineOptions } from '../../../src/adapter/hosted/machine.ts';
import { HttpClient, type HttpResponse } from '../../../src/adapter/server/net/http-client.ts';
import { createSavedHost } from './saved-host.ts';

afterEach(() => vi.restoreAllMocks());

it('A parent drops members that its own node does not reach although it commits, until it does', async () => {
  const saved = createSavedHost([{ id: 'n2', name: 'phone', state: 'member' }]);
  const places = [{ id: 'n1', nodes: [{ id: 'n1', address: '127.0.0.1:4201' }] }];
  const machine = new Machine({
    saved: { ...saved, roster: { ...saved.roster, places } },
    folder: { write: () => Promise.resolve() },
    server: { address: { host: '127.0.0.1', port: 4101 }, sendState: () => undefined },
  } as unknown as MachineOptions);
  const state = machine.state();
  vi.spyOn(machine, 'state').mockReturnValue({ ...state, processes: [{ node: 'n1', status: 'up' }] });
  const index = Number.MAX_SAFE_INTEGER;
  const isGone = async (atMs: number, commitIndex: number, voters = ['n1', 'n2'], configurationIndex = 5) => {
    const configuration = { voters, outgoing: [], learners: [] };
    const node = { id: 'n1', role: 'follower', term: 1, connectedMembers: [] };
    const body = JSON.stringify({ ...node, configuration, configurationIndex, commitIndex });
    vi.spyOn(HttpClient.prototype, 'send').mockResolvedValue({ body } as HttpResponse);
    vi.spyOn(performance, 'now').mockReturnValue(atMs);
    await machine.members.refresh();
    machine.merge({ ...saved.roster, members: { index, voters: ['n1'], learners: [] } });
    return hasLeft(machine.roster, 'n2');
  };
  expect([await isGone(0, 5), await isGone(1, 6), await isGone(1_000, 7)]).toEqual([true, true, true]);
  expect(await isGone(60_000, 7), 'a node that is cut off').toBe(true);
  expect(await isGone(61_000, 8)).toBe(false);
  expect(await isGone(62_000, index, ['n1'], index)).toBe(true);
});
