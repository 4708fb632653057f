import { List } from 'immutable';
import { expect, test } from 'vitest';
import { type Configuration, configurationOf, type Entry } from '../../../../src/core/raft/types.ts';
import { nameSoleChange } from '../../../../src/core/timeline/describe/configuration-brief.ts';
import { initialNode } from '../../../../src/core/timeline/view/fold-node.ts';
import { entryBrief } from '../../../../src/ui/views/logs/log-details.tsx';
import { chipOf } from '../../../../src/ui/views/stage/message-chip.ts';

const three = ['n1', 'n2', 'n3'];
const four = [...three, 'n4'];

function briefsOf(changes: readonly Partial<Configuration>[], firstVoters?: number, baseIndex = 0): readonly string[] {
  const entries = changes.map((change, place): Entry => {
    const configuration = { ...configurationOf(three), ...change };
    return { type: 'configuration', index: baseIndex + place + 1, term: 1, configuration };
  });
  const source = { base: { index: baseIndex, term: 0 }, log: List(entries), firstVoters };
  return entries.map((entry) => entryBrief(entry, source));
}

test('the cell of a configuration names its change', () => {
  const changes = [
    { learners: ['n4'], joining: ['n4'] },
    { voters: four },
    { learners: ['n4'] },
    { learners: ['n4'], disks: { n4: 'second' } },
    {},
    { voters: ['n1', 'n5', 'n6'], outgoing: three },
    { voters: ['n1', 'n5', 'n6'] },
  ];
  expect(briefsOf(changes, 3)).toEqual([
    'add n4',
    'promote n4',
    'demote n4',
    'replace n4',
    'remove n4',
    'joint +n5 +n6 -n2 -n3',
    'leave joint',
  ]);
});

test('the first change of a run is compared with the nodes that the cluster started with', () => {
  expect(briefsOf([{}], 4)).toEqual(['remove n4']);
  expect(briefsOf([{}], 2)).toEqual(['add n3']);
});

test('a cell counts the members if the configuration before it is unknown, and starts with no digit', () => {
  expect(briefsOf([{ learners: ['n4'] }, { voters: four }])).toEqual(['voters: 3 + 1', 'promote n4']);
  expect(briefsOf([{}], 4, 20)).toEqual(['voters: 3']);
});

test.each([{ joining: ['n2'] }, { disks: { n1: 'a' } }])('names the first learner of a real cluster: %j', (mark) => {
  expect(briefsOf([{ voters: ['n1'], learners: ['n2'], ...mark }])).toEqual(['add n2']);
});

test('a message in flight is named after its change only if it carries no other entry', () => {
  const entries: Entry[] = [
    { type: 'no-op', index: 1, term: 1 },
    { type: 'configuration', index: 2, term: 1, configuration: configurationOf(['n1', 'n2']) },
  ];
  const view = { nodes: { n1: { ...initialNode('n1'), log: List(entries) } } };
  const labelOf = (prevLogIndex: number): string | undefined => {
    const fields = { term: 1, prevLogIndex, prevLogTerm: prevLogIndex, leaderCommit: 0 };
    const message = { type: 'append-entries', entries: entries.slice(prevLogIndex), ...fields } as const;
    return chipOf(message, undefined, nameSoleChange(message, view, 3))?.label;
  };
  expect([labelOf(1), labelOf(0)]).toEqual(['remove n3', undefined]);
});
