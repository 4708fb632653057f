import type { LogFile } from '../../model/evidence.ts';
import { factsIn } from '../facts-in.ts';
import type { FactsByLine } from '../read-facts.ts';

/**
 * Returns the voters of a group. The last member list of each log names them. A list that lacks a writer knows it by another name, so
 * it would count that server twice. Without a list, the servers that the logs were in touch with count, if the lines have their IDs.
 */
export function listPeers(
  sources: readonly { readonly log: LogFile; readonly writer: string }[],
  facts: FactsByLine,
  labelOf: (name: string) => string,
  isById: boolean,
): readonly string[] {
  const logs = sources.map(({ log }) => log);
  const lists = logs.flatMap((log) => [...factsIn(log, facts, 'members')].at(-1) ?? []);
  const listed = lists.flatMap(({ list }) =>
    list.flatMap(({ id, name, address, isVoter }) => (isVoter === false ? [] : (id ?? name ?? address ?? []))),
  );
  const contacts =
    lists.length > 0 || !isById
      ? []
      : logs.flatMap((log) =>
          (['gets-vote', 'reaches', 'unreachable'] as const).flatMap((type) =>
            [...factsIn(log, facts, type)].flatMap(({ peer }) => peer ?? []),
          ),
        );
  const peers = new Set([...listed, ...contacts].map(labelOf));
  if (!isById && sources.some(({ writer }) => !peers.has(writer))) return [];
  for (const log of logs) for (const { peer } of factsIn(log, facts, 'removes')) peers.delete(labelOf(peer));
  return [...peers];
}
