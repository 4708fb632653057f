import { isRecord } from '../../base/guards.ts';
import { byteCount, countOf, listed, percent, pluralize } from '../../base/text.ts';
import { sizeLimits, type Switch, switchesOf, switchGroups } from '../../run/named-settings.ts';
import type { Run, RunConfig } from '../../run/run.ts';
import { describeRegions, describeRoundTrips } from './describe-regions.ts';
import { shownDelay } from './words.ts';

/** The text of a setting in the first run and in the second. */
type Texts = readonly [string, string];

/** The settings in which two runs differ at their start, with the names of _New cluster_: `seed 7`, `Pre-vote on`. */
export function describeDifferentSettings(first: Run, second: Run): readonly Texts[] {
  const others = describeNamedSettings(second);
  return [
    ...describeNamedSettings(first).map((text, place): Texts => [text, others[place] ?? text]),
    ...describeTables(first.config, second.config),
    ...describeRareSettings(findRareSettings(first.config), findRareSettings(second.config), ''),
  ].filter(([one, other]) => one !== other);
}

const switches = switchGroups.flatMap(([, group]) => group);

/** Every run has the same settings here, in the same order. */
function describeNamedSettings({ seed, config }: Run): readonly string[] {
  const { nodes, electionTimeoutMs, heartbeatMs, sabotages = [], regions, network, disk, client } = config;
  const { reordering, replay } = network;
  return [
    pluralize(nodes, 'node'),
    `election timeout ${electionTimeoutMs.min} to ${electionTimeoutMs.max} ms`,
    `heartbeat ${heartbeatMs} ms`,
    regions === undefined ? 'no regions' : describeRegions(regions),
    `seed ${seed}`,
    sabotages.length === 0
      ? 'no broken rule'
      : `the ${sabotages.length === 1 ? 'broken rule' : 'broken rules'} ${listed(sabotages)}`,
    ...switches.map((one) => describeSwitch(one, config)),
    `attempt timeout of clients ${countOf(client.attemptTimeoutMs)} ms`,
    ...sizeLimits.map(([name, label]) => {
      const bytes = config[name];
      return `${bytes === undefined ? 'no size limit' : `at most ${byteCount(bytes)}`} ${label.toLowerCase()}`;
    }),
    `reads via ${config.reads ?? 'log'}`,
    `latency ${shownDelay(network.latency)}`,
    `loss ${percent(network.loss)}`,
    `duplication ${percent(network.duplication)}`,
    reordering ? `reordering of ${percent(reordering.chance)} by ${shownDelay(reordering.delay)}` : 'no reordering',
    replay ? `replay of ${percent(replay.chance)} after ${shownDelay(replay.delay)}` : 'no replay',
    `disk ${shownDelay(disk)}`,
  ];
}

function describeSwitch(one: Switch, config: RunConfig): string {
  const { name, on } = one;
  const { sessions, leases, maxInflightMessages } = config;
  if (on.sessions) {
    return sessions ? `sessions that expire after ${sessions.expiryMs / 1_000} idle seconds` : 'no expiry of sessions';
  }
  if (on.leases && leases) return `${name} of ${countOf(leases.durationMs)} ms`;
  if (on.maxInflightMessages !== undefined && maxInflightMessages !== undefined) {
    return `${name} of ${pluralize(maxInflightMessages, 'append')}`;
  }
  // Without quotes, “No pipelining off” would read as a sentence.
  const label = Object.values(on).includes(false) ? `“${name}”` : name;
  return `${label} ${switchesOf(config).includes(one) ? 'on' : 'off'}`;
}

/** Round trips differ with the regions anyway, so they are named only if a run has a table of its own. */
function describeTables({ regions: one }: RunConfig, { regions: other }: RunConfig): readonly Texts[] {
  if (one === undefined || other === undefined || (one.table ?? other.table) === undefined) return [];
  return [[describeRoundTrips(one), describeRoundTrips(other)]];
}

const namedSettings: ReadonlySet<string> = new Set([
  'nodes',
  'electionTimeoutMs',
  'heartbeatMs',
  'regions',
  'sabotages',
  'network',
  'disk',
  ...switches.flatMap(({ on }) => Object.keys(on)),
  ...sizeLimits.map(([name]) => name),
]);

type Settings = Readonly<Record<string, unknown>>;

/** The settings that {@link describeNamedSettings} does not tell. */
function findRareSettings(config: RunConfig): Settings {
  return {
    ...Object.fromEntries(Object.entries(config).filter(([name]) => !namedSettings.has(name))),
    client: { ...config.client, attemptTimeoutMs: undefined },
    leases: config.leases && { driftPpm: config.leases.driftPpm },
    snapshot: config.snapshot,
  };
}

/** They have the names of docs/reference/configuration.md. The details of a switch count only if it is on in both runs. */
function describeRareSettings(first: Settings, second: Settings, prefix: string): readonly Texts[] {
  return Object.keys({ ...first, ...second }).flatMap((name): readonly Texts[] => {
    const [key, one, other] = [prefix + name, first[name], second[name]];
    if (isRecord(one) && isRecord(other)) return describeRareSettings(one, other, `${key}.`);
    if (isRecord(one) || isRecord(other)) return [];
    const describe = (value: unknown): string => {
      if (typeof (one ?? other) === 'boolean') return `${key} ${value === true ? 'on' : 'off'}`;
      return value === undefined ? `the default ${key}` : `${key} ${JSON.stringify(value)}`;
    };
    return [[describe(one), describe(other)]];
  });
}
