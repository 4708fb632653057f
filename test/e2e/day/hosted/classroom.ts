import { expect } from 'vitest';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { Room } from '../../../adapter/hosted/room.ts';
import { FakeClocks } from '../../../adapter/server/process/fake-clocks.ts';
import { NetworkNamespaces } from '../../../adapter/server/process/network-namespaces.ts';
import { builtProgram } from '../../../cli/run-whitewater.ts';
import { eventually } from '../../../support/eventually.ts';
import { HOST, listHaving, type MachineName, machines, type RoomState } from './room-state.ts';

const devices = [...machines, 'page', 'client'] as const;
type Device = (typeof devices)[number];

const spaceOf = (device: Device): string => `n${devices.indexOf(device) + 1}`;

/** The devices of a lesson. Each has a network namespace without a route outside, and each machine has a clock of its own. */
export class Classroom {
  /** The nodes that were stopped, in order. */
  readonly faults: NodeId[] = [];
  readonly #room = new Room();
  readonly #network = new NetworkNamespaces(devices.map(spaceOf));
  readonly #clocks = new FakeClocks('wall');
  readonly #secondsAhead = new Map<MachineName, number>();
  readonly #nodes = new Map<MachineName, NodeId>([[HOST, 'n1']]);
  /** A guest repeats its command, even if the host has moved since. */
  readonly #invitations = new Map<MachineName, string>();
  #lastAddressByte = 100;

  constructor() {
    const launchers = new Map<string, readonly string[]>();
    for (const machine of machines) {
      // A killed process would leave the shared memory of libfaketime behind.
      const clock = { ...this.#clocks.environmentOf(machine), FAKETIME_DISABLE_SHM: '1' };
      const variables = Object.entries(clock).map(([name, value]) => `${name}=${value}`);
      launchers.set(machine, [...this.prefixOf(machine), 'env', ...variables, process.execPath, builtProgram]);
    }
    this.#room.launcherOf = (machine) => ['env', ...(launchers.get(machine) ?? ['false'])];
  }

  get folder(): string {
    return this.#room.folder;
  }

  get secret(): string {
    return new URLSearchParams(new URL(this.#room.invitation).hash.slice(1)).get('join') ?? '';
  }

  get hostPage(): string {
    return this.#pointAtHost(this.#room.hostPage);
  }

  /** What the running commands have told their users. */
  get notes(): string {
    return [...this.#room.commands].map(([machine, { note }]) => `The terminal of ${machine}:\n${note}`).join('\n');
  }

  nodeOf(machine: MachineName): NodeId {
    return this.#nodes.get(machine) ?? '';
  }

  addressOf(machine: MachineName): string {
    return this.#network.addressOf(spaceOf(machine));
  }

  prefixOf(device: Device): readonly [string, ...string[]] {
    return this.#network.prefixOf(spaceOf(device));
  }

  /** Takes sleeping and offline devices off the network, and connects the others. */
  wire(state: RoomState): void {
    const away: readonly Device[] = [...listHaving(state, 'asleep'), ...(state.page === 'on' ? [] : ['page' as const])];
    const present = devices.filter((device) => !away.includes(device));
    this.#network.split([present.map(spaceOf), ...away.map((device) => [spaceOf(device)])]);
    this.#network.isolate(state.hidden === undefined ? [] : [spaceOf('page'), spaceOf(state.hidden)]);
  }

  async join(machine: MachineName): Promise<void> {
    this.#invitations.set(machine, this.#pointAtHost(this.#room.invitation));
    this.#nodes.set(machine, await this.#runJoin(machine));
  }

  /** Runs `host`, or the command with which the guest has joined. */
  async start(machine: MachineName): Promise<void> {
    if (machine === HOST) await this.#room.host();
    else expect(await this.#runJoin(machine), `${machine} returns as the same node`).toBe(this.nodeOf(machine));
  }

  /** Performs `startOver`, and takes the new invitation from the host's terminal. */
  async followStartOver(startOver: () => Promise<void>): Promise<void> {
    const before = this.secret;
    await startOver();
    const { invitation, page } = await eventually('the host prints a new invitation', () => {
      const line = this.#room.commands
        .get(HOST)
        ?.out.split('\n')
        .findLast((one) => one.includes('"type":"hosting"'));
      return line?.includes(before) === false ? (JSON.parse(line) as { invitation: string; page: string }) : undefined;
    });
    [this.#room.invitation, this.#room.hostPage] = [invitation, page];
  }

  async leave(machine: MachineName): Promise<void> {
    const { code, note } = await this.#room.run(machine, 'leave');
    expect(code, note).toBe(0);
    await this.#waitUntilIdle(machine);
  }

  async interrupt(machine: MachineName): Promise<void> {
    this.faults.push(this.nodeOf(machine));
    this.#room.commands.get(machine)?.child.kill('SIGINT');
    await this.#waitUntilIdle(machine);
  }

  killNode(machine: MachineName): void {
    this.faults.push(this.nodeOf(machine));
    this.#network.signal(spaceOf(machine), 'SIGKILL', this.#room.commands.get(machine)?.child.pid);
  }

  async killAll(device: Device): Promise<void> {
    this.signal(device, 'SIGKILL');
    await this.#waitUntilIdle(device);
  }

  signal(device: Device, signal: NodeJS.Signals): void {
    this.#network.signal(spaceOf(device), signal);
  }

  move(machine: MachineName): void {
    this.#lastAddressByte += 1;
    this.#network.move(spaceOf(machine), this.#lastAddressByte);
  }

  stepClock(machine: MachineName, seconds: number): void {
    const ahead = (this.#secondsAhead.get(machine) ?? 0) + seconds;
    this.#secondsAhead.set(machine, ahead);
    this.#clocks.jump(machine, ahead);
  }

  async end(): Promise<void> {
    await Promise.all(devices.map((device) => this.killAll(device)));
    await this.#room.end();
    this.#network.end();
    this.#clocks.end();
  }

  #runJoin(machine: MachineName): Promise<NodeId> {
    this.#room.invitation = this.#invitations.get(machine) ?? '';
    return this.#room.join(machine);
  }

  async #waitUntilIdle(device: Device): Promise<void> {
    const { child } = this.#room.commands.get(device) ?? {};
    await eventually(`all processes of ${device} end`, () => {
      const isRunning = child?.exitCode === null && child.signalCode === null;
      return isRunning || this.#network.listProcesses(spaceOf(device)).length > 0 ? undefined : true;
    });
    await this.#room.stop(device);
  }

  #pointAtHost(link: string): string {
    return Object.assign(new URL(link), { hostname: this.addressOf(HOST) }).href;
  }
}
