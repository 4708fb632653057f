import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { NodeDisk } from '../../../src/adapter/server/disk/node-disk.ts';
import { type Disks, type Entry, membersOf, type NodeId } from '../../../src/core/raft/types.ts';
import { Simulator } from '../../../src/core/sim/simulator.ts';
import { runClient, runInProcess } from '../../cli/run-in-process.ts';
import { type CommandResult, RunningCommand } from '../../cli/run-whitewater.ts';
import { playBlockedElection } from '../../support/blocked-election.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';

const FIRST_MEMBERS = ['n1', 'n2', 'n3'];
const NODES = [...FIRST_MEMBERS, 'n4'];
const SURVIVORS = ['n1', 'n3', 'n4'];

let root = '';
let firstPort = 0;
let running: RunningCommand[] = [];

const addressOf = (node: NodeId): string => `127.0.0.1:${firstPort + NODES.indexOf(node)}`;
const disksOf = (nodes: readonly NodeId[]): Disks => Object.fromEntries(nodes.map((node) => [node, `disk-of-${node}`]));

/** Real disks have names, and simulated first disks have none. */
function nameDisks(entry: Entry): Entry {
  if (entry.type !== 'configuration') return entry;
  return { ...entry, configuration: { ...entry.configuration, disks: disksOf(membersOf(entry.configuration)) } };
}

/** Saves the logs of the simulated run as data folders. x=1 and y=2 are acknowledged, and n3 lacks y=2. */
async function writeDisks(data: string): Promise<void> {
  const { seed, config, actions } = playBlockedElection({
    'add 4': ['cut 1 3', 'y=2', 'deliver all', 'add 4'],
    'deliver 1>3': [],
    'deliver 3>1': [],
    'cut 1 3': [],
    'kill 2': [],
  });
  const simulator = new Simulator({ seed, config });
  for (const { atUs, action } of actions) {
    simulator.advance(atUs);
    simulator.act(action);
  }
  const outcomes = simulator
    .takeEvents()
    .flatMap(({ event }) => (event.type === 'request-ended' ? event.outcome.type : []));
  expect(outcomes).toEqual(['committed', 'committed']);
  const created = { members: FIRST_MEMBERS, disks: disksOf(FIRST_MEMBERS) };
  for (const [node, { core }] of simulator.nodes) {
    const identity = { cluster: 'shop', node, disk: `disk-of-${node}`, clusterId: 'c'.repeat(32) };
    const disk = await NodeDisk.open(join(data, node), {
      ...identity,
      ...(FIRST_MEMBERS.includes(node) && { created }),
    });
    const { term, votedFor, log } = core;
    const entries = log.slice(1, log.lastIndex + 1).map(nameDisks);
    await disk.write({ term, votedFor, truncateFrom: undefined, entries, atUs: Date.now() * 1_000 });
    await disk.close();
  }
}

async function writeConfig(data: string): Promise<void> {
  const nodes = Object.fromEntries(NODES.map((node) => [node, addressOf(node)]));
  await writeFile(join(root, 'cluster.yml'), JSON.stringify({ cluster: 'shop', data, nodes, members: FIRST_MEMBERS }));
}

async function serve(node: NodeId, ...flags: readonly string[]): Promise<void> {
  const command = new RunningCommand([
    'serve',
    '--config',
    join(root, 'cluster.yml'),
    '--id',
    node,
    '--json',
    ...flags,
  ]);
  running.push(command);
  await command.waitForFact('listening');
}

async function stopAll(): Promise<void> {
  await Promise.all(running.map((command) => command.end()));
  running = [];
}

function ask(node: NodeId, ...args: readonly string[]): Promise<CommandResult> {
  return runClient([...args, '--url', `http://${addressOf(node)}`]);
}

async function waitForVoters(node: NodeId, voters: readonly NodeId[]): Promise<void> {
  await eventually(`a node leads the voters ${voters.join(' ')}`, async () => {
    const { out } = await ask(node, 'member', 'list', '--json');
    const { leader, members = [] } = JSON.parse(out) as {
      readonly leader?: NodeId | null;
      readonly members?: readonly { readonly node: NodeId; readonly role: string }[];
    };
    const found = members.filter(({ role }) => role === 'voter').map((member) => member.node);
    return (typeof leader === 'string' && found.sort().join() === voters.join()) || undefined;
  });
}

/** The signs that recovery.md lists. A write waits for many election timeouts before it fails. */
async function expectStall(): Promise<void> {
  expect(await ask('n1', 'put', 'z', '3')).toMatchObject({ code: 5 });
  const { out } = await ask('n1', 'status');
  expect(out).toMatch(/^n1 +pre-candidate /m);
  expect(out).toMatch(/^n4 +follower /m);
  expect((await ask('n1', 'member', 'list')).out).toMatch(/^n4 +voter /m);
  expect((await ask('n4', 'member', 'list')).out).toMatch(/^n4 +joining /m);
}

async function expectAcknowledgedWrites(node: NodeId): Promise<void> {
  expect(await ask(node, 'get', 'x')).toMatchObject({ code: 0, out: '1\n' });
  expect(await ask(node, 'get', 'y')).toMatchObject({ code: 0, out: '2\n' });
}

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-blocked-'));
  firstPort = await reservePorts(NODES.length);
  await writeDisks(join(root, 'data'));
  await writeConfig('data');
  await Promise.all(SURVIVORS.map((node) => serve(node)));
});
afterEach(async () => {
  await stopAll();
  await rm(root, { recursive: true, force: true });
});

describe('A cluster in which a learner blocks each election', () => {
  it('elects a leader and finishes the change when the missing voter returns', async () => {
    await expectStall();
    await serve('n2');
    await waitForVoters('n4', NODES);
    await expectAcknowledgedWrites('n4');
  });

  it('continues with its acknowledged writes after whitewater recover', async () => {
    await rm(join(root, 'data', 'n2'), { recursive: true });
    await serve('n2', '--join');
    await expectStall();
    expect((await ask('n1', 'status')).out).toContain('If none is elected, stop all nodes and run whitewater recover');
    expect(await ask('n1', 'member', 'replace', 'n2', '--force')).toMatchObject({ code: 5 });
    await stopAll();
    const recovered = await runInProcess(['recover', join(root, 'data'), '--into', join(root, 'new')]);
    expect(recovered).toMatchObject({ code: 0, note: '' });
    expect(recovered.out).toContain(`${join(root, 'data', 'n4')} holds the most. It has every acknowledged write.`);
    expect(recovered.out).toContain('But these nodes cannot elect a leader');
    expect(recovered.out).not.toContain('need no new cluster');
    await writeConfig('new');
    await Promise.all([serve('n4'), serve('n1', '--join'), serve('n3', '--join')]);
    await waitForVoters('n4', ['n4']);
    for (const node of ['n1', 'n3']) expect(await ask('n4', 'member', 'add', node)).toMatchObject({ code: 0 });
    await waitForVoters('n1', SURVIVORS);
    await expectAcknowledgedWrites('n1');
    expect(await ask('n3', 'put', 'x', '2')).toMatchObject({ code: 0 });
  });
});
