import { expect, it, vi } from 'vitest';
import { MachineError } from '../../../../src/adapter/protocol/hosted/machine-connection.ts';
import type { MachineRequest } from '../../../../src/adapter/protocol/hosted/machine-protocol.ts';
import { HostedAttachment } from '../../../../src/play/control/remote/hosted-attachment.ts';
import { HostedLink, type Seat } from '../../../../src/play/control/remote/hosted-link.ts';
import type { RemoteMember } from '../../../../src/play/control/remote/remote-member.ts';
import type { RemoteNodes } from '../../../../src/play/control/remote/remote-nodes.ts';
import { FakeSocket } from './fake-socket.ts';

const address = '127.0.0.1:7400';
const seat = { node: 'n5', key: 'aa' };
const lost = new MachineError('The connection was lost.', false);
const refusal = new MachineError('The host has stopped further joins.', true);
const enrol = vi.fn<() => Promise<void>>();

vi.mock('../../../../src/adapter/protocol/hosted/machine-mesh.ts', () => ({
  MachineMesh: class {
    readonly connections: readonly unknown[];
    readonly setAddresses = (): void => undefined;

    constructor({ onState }: { readonly onState: (state: unknown) => void }) {
      const list = { version: 1, guests: [{ id: 'n5', name: 'Phone', state: 'member' }] };
      const roster = {
        list,
        places: [{ id: 'n1', name: 'lectern', address, nodes: [] }],
        slowMotion: { isOn: false, version: 0 },
      };
      const state = { cluster: 'one', machine: 'n1', roster, processes: [] };
      const request = async ({ type }: MachineRequest): Promise<unknown> => (type === 'admit-tab' ? seat : enrol());
      this.connections = [
        {
          address,
          state,
          request,
          first: Promise.resolve()
            .then(() => onState(state))
            .then(() => state),
        },
      ];
    }
  },
}));

const ignore = (): void => undefined;

async function openTab() {
  enrol.mockReset();
  const tab = { seats: [] as readonly Seat[], node: undefined as string | undefined };
  const member = {
    get node() {
      return tab.node;
    },
    takeSeat: async ({ node }: Seat) => (tab.node = node),
    forget: async () => (tab.node = undefined),
  } as unknown as RemoteMember;
  const attachment = new HostedAttachment({
    link: await HostedLink.connect({ address, secret: 'secret' }, () => new FakeSocket()),
    nodes: { setDeparted: ignore, setPlaces: ignore, updateProcesses: ignore } as unknown as RemoteNodes,
    member,
    seats: { read: () => tab.seats, write: (_, seats) => (tab.seats = seats) },
    onProblem: ignore,
    onDataLost: ignore,
  });
  return { tab, join: () => attachment.join(member, 'Phone') };
}

it('a join without an answer keeps the node, also if a second attempt of that member is refused', async () => {
  const { tab, join } = await openTab();
  enrol.mockRejectedValueOnce(lost).mockRejectedValueOnce(refusal);
  await expect(join()).rejects.toThrow(lost.message);
  expect(tab).toEqual({ node: 'n5', seats: [seat] });
  await expect(join()).rejects.toThrow(refusal.message);
  expect(tab).toEqual({ node: 'n5', seats: [seat] });
});

it('a tab stores its seat before the host can make it a member', async () => {
  const { tab, join } = await openTab();
  enrol.mockImplementationOnce(async () => expect(tab.seats).toEqual([seat]));
  expect(await join()).toBe('n5');
});

it('a refused join leaves no node and no seat', async () => {
  const { tab, join } = await openTab();
  enrol.mockRejectedValueOnce(refusal);
  await expect(join()).rejects.toThrow(refusal.message);
  expect(tab).toEqual({ node: undefined, seats: [] });
});
