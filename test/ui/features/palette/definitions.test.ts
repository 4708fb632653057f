import { expect, it } from 'vitest';
import { parseCommandLine } from '../../../../src/play/control/commands/parse.ts';
import { runCommand } from '../../../../src/play/control/commands/run.ts';
import { definitions, findDefinition } from '../../../../src/ui/features/palette/definitions.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';

it('finds each definition by each of its names', () => {
  for (const [names] of definitions) {
    for (const name of names) expect(findDefinition(name)?.name).toBe(names[0]);
  }
});

it.each([
  ['What is leader_commit?', 'leaderCommit'],
  ['last applied', 'lastApplied'],
  ['append entries RPC', 'AppendEntries'],
  ['nextIndex[]', 'nextIndex'],
  ['Raft vs Paxos', 'Paxos'],
  ['shards', 'Sharding'],
  ['multi-raft', 'Multi-Raft'],
  ['What is multiraft?', 'Multi-Raft'],
  ['', undefined],
  ['what is', undefined],
  ['slow 40 on 3', undefined],
])('answers “%s” with %s', (question, name) => {
  expect(findDefinition(question)?.name).toBe(name);
});

it.each(definitions.filter(([, meaning]) => meaning.includes('“')))(
  'suggests commands that run for %s',
  async (_names, meaning) => {
    const cluster = createSimulatedCluster();
    await cluster.reset({ nodes: 5, seed: 3 });
    for (const [step, [, line = '']] of [...meaning.matchAll(/“(.*?)”/g)].entries()) {
      await cluster.advanceTo(1_000 * (step + 1));
      const parsed = parseCommandLine(line, ['n1', 'n2', 'n3', 'n4', 'n5']);
      if ('error' in parsed) throw new Error(parsed.error);
      await expect(runCommand(cluster, parsed.command)).resolves.toBeDefined();
    }
  },
);
