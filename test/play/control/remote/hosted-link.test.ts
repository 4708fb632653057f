import { expect, it, vi } from 'vitest';
import { HostedAttachment } from '../../../../src/play/control/remote/hosted-attachment.ts';
import { HostedLink } from '../../../../src/play/control/remote/hosted-link.ts';
import type { RemoteNodes } from '../../../../src/play/control/remote/remote-nodes.ts';
import { FakeSocket } from './fake-socket.ts';

const mesh = vi.hoisted(() => ({ machines: [] as string[], change: (_step: string): void => undefined }));

vi.mock('../../../../src/adapter/protocol/hosted/machine-mesh.ts', () => ({
  MachineMesh: class {
    readonly connections;
    readonly setAddresses = (): void => undefined;

    constructor(options: { onState: (state: unknown) => void; onLost: (loss: string, address: string) => void }) {
      const places = mesh.machines.map((id) => ({ id, name: id, address: `127.0.0.1:740${id[1]}`, nodes: [] }));
      const guests = places.slice(1).map(({ id }) => ({ id, name: id, state: 'member', publicKey: 'aa' }));
      const roster = { list: { version: 1, guests }, places, slowMotion: { isOn: false, version: 0 } };
      const stateOf = (machine: string): unknown => ({ cluster: 'one', machine, roster, processes: [] });
      const first = Promise.resolve()
        .then(() => mesh.change('+n1'))
        .then(() => stateOf('n1'));
      this.connections = places.map(({ id, address }) => ({ id, address, state: undefined as unknown, first }));
      mesh.change = (step) => {
        for (const connection of this.connections.filter(({ id }) => id === step.slice(1))) {
          connection.state = step.startsWith('+') ? stateOf(connection.id) : undefined;
          const loss = step.startsWith('~') ? 'version' : 'unreachable';
          if (connection.state === undefined) options.onLost(loss, connection.address);
          else options.onState(connection.state);
        }
      };
    }
  },
}));

const ignore = (): void => undefined;

// n1 serves the page. `-n2` loses that machine, `+n2` gets its state, and `!` marks the step at which the page rejoins.
it.each([
  ['loses one of two other machines', 'n1 n2 n3', '+n2 +n3 -n3 +n1 +n3'],
  ['loses both other machines', 'n1 n2 n3', '+n2 +n3 -n3 -n2 +n1 +n3! +n2'],
  ['loses the only other machine', 'n1 n2', '+n2 -n2 +n1 +n2! +n2'],
  ['loses the only machine', 'n1', '-n1 +n1! +n1'],
  ['reaches only a machine that does not serve it', 'n1 n2 n3', '+n2 +n3 -n1 -n3 +n2 +n1!'],
])('a page that %s knows whether it was alone, before it dials a node', async (_, machines, steps) => {
  mesh.machines = machines.split(' ');
  const link = await HostedLink.connect({ address: '127.0.0.1:7401', secret: 'secret' }, () => new FakeSocket());
  let played: string[] = [];
  const noteRejoin = (): void => void played.push('!');
  const nodes = { setDeparted: ignore, setPlaces: () => played.push(' '), updateProcesses: ignore, noteRejoin };
  const options = { link, member: undefined, seats: undefined, onProblem: ignore, onDataLost: ignore };
  expect(new HostedAttachment({ ...options, nodes: nodes as unknown as RemoteNodes }).hasSeat).toBe(false);
  played = [];
  for (const step of steps.replaceAll('!', '').split(' ')) {
    played.push(step.startsWith('-') ? `${step} ` : step);
    mesh.change(step);
  }
  expect(played.join('').trim()).toBe(steps);
});

it('a page knows of another version only while the machine answers so', async () => {
  mesh.machines = ['n1'];
  const link = await HostedLink.connect({ address: '127.0.0.1:7401', secret: 'secret' }, () => new FakeSocket());
  const seen = ['-n1', '~n1', '-n1', '~n1', '+n1'].map((step) => {
    mesh.change(step);
    return link.status.hasOtherVersion;
  });
  expect(seen).toEqual([false, true, false, true, false]);
});
