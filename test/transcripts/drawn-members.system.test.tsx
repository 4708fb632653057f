// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, test } from 'vitest';
import { CarriedChanges } from '../../src/ui/views/carried-changes.tsx';
import { LogsPanel } from '../../src/ui/views/logs/logs-panel.tsx';
import { listCountedVoters } from '../../src/ui/views/stage/member-facts.ts';
import { nameWaiting } from '../../src/ui/views/waiting/chip-face.ts';
import { useWaiting } from '../../src/ui/views/waiting/use-waiting.ts';
import { pasteLines } from '../support/by-hand-scenarios.ts';
import { drawScreen, type TestScreen } from '../ui/screen.tsx';
import { Drawing } from '../ui/views/stage/drawing.tsx';

function WaitingNames() {
  return useWaiting().map(({ sent, change }) => (
    <div key={sent.messageId} className="waiting">
      <b>{nameWaiting(sent, change)}</b> <CarriedChanges message={sent.message} />
    </div>
  ));
}

let screen: TestScreen;
let transcript: string[];
beforeEach(async () => {
  screen = await drawScreen(
    <>
      <Drawing />
      <LogsPanel />
      <WaitingNames />
    </>,
  );
  transcript = [];
});
afterEach(() => screen.dispose());

const texts = (selector: string): readonly string[] =>
  [...screen.root.querySelectorAll(selector)].map(({ textContent }) => textContent.trim());
const nodesWith = (selector: string, within = '.node'): readonly (string | null)[] =>
  [...screen.root.querySelectorAll(within)]
    .filter((node) => node.querySelector(selector) !== null)
    .map((node) => node.getAttribute('data-node'));

function writeDown(heading: string): void {
  const places = {
    node: '.node desc',
    label: '.node-detail',
    lease: '.lease-badge',
    log: '.log-name .visually-hidden',
  };
  const lines = Object.entries(places).flatMap(([place, selector]) =>
    [...screen.root.querySelectorAll(selector)].map(
      (one) => `${place.padEnd(8)}${one.closest('[data-node]')?.getAttribute('data-node')}  ${one.textContent}`,
    ),
  );
  transcript.push(`## ${heading}`, ...lines, ...texts('.waiting').map((name) => `waiting ${name}`), '');
}

async function play(lines: string): Promise<void> {
  await pasteLines(screen.control, lines.split('; '));
  await screen.frame();
  writeDown(lines);
}

async function select(node: string): Promise<void> {
  screen.playground.store.setState({ selection: { type: 'node', node } });
  await screen.frame();
  writeDown(`Select ${node}`);
}

const expectTranscript = (name: string): Promise<void> =>
  expect(transcript.join('\n')).toMatchFileSnapshot(`drawn-members/${name}.txt`);

const START = 'reset nodes 3 seed 1; by-hand on; timeout 1; deliver all';

test('a removal is pending until it is committed, and a removed node that runs does not look dead', async () => {
  await play(`${START}; remove 3`);
  expect(nodesWith('.member-mark.pending')).toEqual(['n3']);
  expect(nodesWith('[data-pending]', '.log-row')).toEqual(['n3']);
  expect(texts('.log-node s')).toEqual([]);
  expect(nodesWith('.dissent')).toEqual(['n2', 'n3']);
  expect(texts('.node-detail')).toEqual(['2 voters', '3 voters', '3 voters']);
  expect(texts('.waiting')).toEqual(['n1 to n2: remove n3, term 1 Entry 2 changes the members: remove n3.']);

  await play('deliver 1>2');
  expect(nodesWith('.member-mark.pending')).toEqual(['n3']);
  expect(nodesWith('.dissent')).toEqual(['n3']);

  await play('deliver all');
  expect(nodesWith('.member-mark')).toEqual([]);
  expect(texts('.log-node s')).toEqual(['n3']);
  expect(nodesWith('.lucide-power-off', '.log-row')).toEqual([]);

  await play('kill 3');
  expect(nodesWith('.lucide-power-off', '.log-row')).toEqual(['n3']);
  await expectTranscript('removal');
});

test('a selected node marks the voters of its own configuration, and both sets if that is joint', async () => {
  await play(`${START}; add 4 learner; deliver all; members 1 2 4 joint; deliver 1>2`);
  expect(nodesWith('.joint-half')).toEqual(['n1', 'n2']);
  expect(nodesWith('.counted-ring')).toEqual([]);
  const { view } = screen.playground.store.getState();

  await select('n2');
  expect(nodesWith('.counted-ring.old')).toEqual(['n1', 'n2', 'n3']);
  expect(nodesWith('.counted-ring:not(.old)')).toEqual(['n1', 'n2', 'n4']);
  expect(listCountedVoters(view, 'n2')).toEqual([
    'Its old voters: n1, n2 and n3. A majority is 2.',
    'Its new voters: n1, n2 and n4. A majority is 2.',
  ]);

  await select('n3');
  expect(nodesWith('.counted-ring')).toEqual(['n1', 'n2', 'n3']);
  expect(nodesWith('.counted-ring.old')).toEqual([]);
  expect(listCountedVoters(view, 'n3')).toEqual(['Its voters: n1, n2 and n3. A majority is 2.']);
  await expectTranscript('joint');
});

test('a leader shows the end of its lease, and a new leader shows that it waits for an earlier one', async () => {
  await play('reset nodes 3 seed 1 lease 2000; timeout 1; wait 400ms');
  expect(nodesWith('.lease-badge[data-state=held]')).toEqual(['n1']);

  await play('isolate 1; wait 900ms');
  const { nodes } = screen.playground.store.getState().view;
  const successor = Object.values(nodes).find(({ id, role }) => id !== 'n1' && role === 'leader');
  const until = (us: number | undefined): string => `until ${((us ?? NaN) / 1e6).toFixed(2)} s`;
  expect(nodesWith('.lease-badge[data-state=waiting]')).toEqual([successor?.id]);
  expect(screen.text('.lease-badge[data-state=waiting]')).toContain(until(successor?.lease.waitUntilUs));
  expect(screen.text('[data-node=n1] .lease-badge')).toBe(`lease ${until(nodes['n1']?.lease.heldUntilUs)}`);

  await play('wait 2s');
  expect(nodesWith('.lease-badge')).toEqual([successor?.id]);
  expect(nodesWith('.lease-badge[data-state=waiting]')).toEqual([]);
  await expectTranscript('lease');
});
