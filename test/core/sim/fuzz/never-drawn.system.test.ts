import { expect, it } from 'vitest';
import { drawRuns } from '../../../../src/core/sim/fuzz/play-seeds.ts';
import { playLateReplies } from '../../../../src/core/sim/fuzz/late-replies.ts';
import { actionSchema, configSchema } from '../../../../src/core/run/run-schema.ts';

/** The parts of a run that the fuzzer never draws, with the reason. An entry covers all fields below it. */
const reasons: Record<string, string> = {
  'config.sabotages': 'Only `--sabotage` breaks a rule.',
  'config.reads.stale': 'Stale reads are not linearizable.',
  'action.request.operation.get.mode.stale': 'The same.',
  'action.set-load.load.reads.stale': 'The same.',
  'action.set-disk.unsynced': 'Raft is not safe on a disk that loses acknowledged writes.',
  'action.set-disk.failingSave': 'Only the programs of the exam react to it.',
  'action.set-service': 'The same.',
  'action.change-membership.change.*.disks': 'The engine fills it in for each change.',
  'action.change-membership.change.*.reachable': 'The same.',
  'action.change-message.change.duplicate.copy': 'It only names a second copy of the same moment.',
  'action.set-regions.regions': 'It only sets latencies, as `config.regions` and `move` do.',
  'action.kill.reason': 'It changes only the words for the kill.',
  'action.start-node.cutFrom': 'It only cuts links, as `cut` does.',
  'action.split.moved': 'Only the button Reconnect depends on it.',
  'action.heal.moved': 'Only the button Reconnect depends on it.',
  'action.crash': 'The simulator adds it when a drawn disk fails.',
};

interface Schema {
  readonly type: string;
  readonly entries?: Record<string, Schema>;
  readonly wrapped?: Schema;
  readonly item?: Schema;
  readonly options?: readonly (Schema | string)[];
  readonly literal?: unknown;
}

/** Each field of a schema, and each value of a choice. The type of a variant is a part of the path. */
function listPossible({ type, entries = {}, wrapped, item, options = [] }: Schema, path: string): string[] {
  const inner = wrapped ?? item;
  if (inner !== undefined) return listPossible(inner, path);
  if (type === 'picklist') return [path, ...options.map((value) => `${path}.${value as string}`)];
  if (type === 'variant') return options.flatMap((option) => listPossible(option as Schema, path));
  const { type: tag, ...fields } = entries;
  const paths = tag === undefined ? [path] : (tag.options ?? [tag.literal]).map((name) => `${path}.${String(name)}`);
  return paths.flatMap((own) => [
    own,
    ...Object.entries(fields).flatMap(([name, field]) => listPossible(field, `${own}.${name}`)),
  ]);
}

function addDrawn(drawn: Set<string>, value: unknown, path: string): void {
  if (value === undefined) return;
  drawn.add(path);
  if (typeof value === 'string') drawn.add(`${path}.${value}`);
  else if (Array.isArray(value)) for (const item of value) addDrawn(drawn, item, path);
  else if (typeof value === 'object') {
    const { type, ...fields } = value as { type?: string };
    const own = type === undefined ? path : `${path}.${type}`;
    drawn.add(own);
    for (const [name, field] of Object.entries(fields)) addDrawn(drawn, field, `${own}.${name}`);
  }
}

it('The fuzzer draws each action, field and setting, unless a reason is listed', () => {
  const drawn = new Set<string>();
  for (let seed = 1; seed <= 300; seed += 1) {
    for (const { config, actions } of [...drawRuns(seed, {}), playLateReplies(seed).run]) {
      addDrawn(drawn, config, 'config');
      for (const { action } of actions) addDrawn(drawn, action, 'action');
    }
  }
  const possible = [...listPossible(configSchema, 'config'), ...listPossible(actionSchema, 'action')];
  const missing = possible.filter((path) => !drawn.has(path));
  const covers = (entry: string, path: string): boolean =>
    new RegExp(`^${entry.replaceAll('.', '\\.').replaceAll('*', '[^.]+')}(\\.|$)`).test(path);
  const entries = Object.keys(reasons);
  expect(possible).toContain('action.request.operation.get.mode.lease');
  expect(missing.filter((path) => !entries.some((entry) => covers(entry, path)))).toEqual([]);
  expect(entries.filter((entry) => !missing.some((path) => covers(entry, path)))).toEqual([]);
});
