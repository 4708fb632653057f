import { listed } from '../base/text.ts';
import type { NodeId } from '../raft/types.ts';
import { publishedTable, type RoundTripTable } from './published-table.ts';

export type { RoundTripTable };

/** Where the nodes and the clients are. Each of them has a zone of its own. */
export interface Regions {
  readonly nodes: Readonly<Record<NodeId, string>>;
  readonly clients: string;
  /** Left out: the published table. */
  readonly table?: RoundTripTable;
}

/** The most regions in a table. */
export const MAX_REGIONS = 100;
/** The longest name of a region, in UTF-16 code units. */
export const MAX_REGION_LENGTH = 100;
export const MAX_ROUND_TRIP_MS = 10_000;

export function tableOf(regions: Pick<Regions, 'table'> | undefined): RoundTripTable {
  return regions?.table ?? publishedTable;
}

/** The round trip between two regions of the table: the mean of both directions. Throws a RangeError for other regions. */
export function roundTripMs(regions: Pick<Regions, 'table'>, one: string, other: string): number {
  const { regions: names, roundTripsMs } = tableOf(regions);
  const [row, column] = [names.indexOf(one), names.indexOf(other)];
  const [there, back] = [roundTripsMs[row]?.[column], roundTripsMs[column]?.[row]];
  if (there === undefined || back === undefined) throw new RangeError(`The table lacks ${one} or ${other}.`);
  return (there + back) / 2;
}

/** The region of a node. Every other actor is a client. */
export function regionOf(regions: Regions, actor: string): string {
  return regions.nodes[actor] ?? regions.clients;
}

/** The round trip between the regions of two nodes or clients. */
export function roundTripBetween(regions: Regions, one: string, other: string): number {
  return roundTripMs(regions, regionOf(regions, one), regionOf(regions, other));
}

export function nodesIn(regions: Regions, region: string): readonly NodeId[] {
  return Object.keys(regions.nodes).filter((node) => regions.nodes[node] === region);
}

/** Finds the table's spelling of a region. Case, accents, spaces, hyphens and underscores do not matter. */
export function findRegion(table: RoundTripTable, typed: string): string | { readonly error: string } {
  if (table.regions.includes(typed)) return typed;
  const found = table.regions.find((region) => simplifyName(region) === simplifyName(typed));
  return found ?? { error: describeUnknownRegion(table, typed) };
}

export function describeUnknownRegion(table: RoundTripTable, name: string): string {
  return `${JSON.stringify(name.slice(0, MAX_REGION_LENGTH))} is not a known region: the table has ${listed(table.regions)}.`;
}

export function simplifyName(name: string): string {
  return name
    .normalize('NFD')
    .replaceAll(/[\p{M}\s_-]/gu, '')
    .toLowerCase();
}

/** Keeps only these nodes. A node without a region goes to the first of the nodes' regions that has the fewest. */
export function placeNodes(regions: Regions, nodes: readonly NodeId[]): Regions {
  const used = [...new Set(Object.values(regions.nodes))];
  const taken = nodes.flatMap((node) => regions.nodes[node] ?? []);
  const count = (region: string): number => taken.filter((other) => other === region).length;
  const takeEmptiest = (): string => {
    const [region = regions.clients] = used.toSorted((one, other) => count(one) - count(other));
    taken.push(region);
    return region;
  };
  return { ...regions, nodes: Object.fromEntries(nodes.map((node) => [node, regions.nodes[node] ?? takeEmptiest()])) };
}
