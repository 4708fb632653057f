import { leasesToSee, type RunConfig, sessionsToSee, snapshotsToSee } from './run.ts';

/** A setting that _New cluster_ offers as a checkbox. */
export interface Switch {
  readonly name: string;
  readonly effect?: string;
  /** Where the paper or the thesis describes it. */
  readonly section?: string;
  /** The part of the configuration that the switch sets. Its first field shows whether the switch is on. */
  readonly on: Partial<RunConfig>;
}

export const leaseSwitch: Switch = {
  name: 'Leases',
  effect: 'a leader answers reads alone for a time',
  section: 'thesis\u00A0§6.4.1',
  on: { leases: leasesToSee, reads: 'lease' },
};

export const switchGroups: readonly (readonly [legend: string, switches: readonly Switch[]])[] = [
  [
    'Elections',
    [
      {
        name: 'Pre-vote',
        effect: 'nodes ask for votes before they raise the term',
        section: 'thesis\u00A0§9.6',
        on: { preVote: true },
      },
      {
        name: 'Check quorum',
        effect: 'a leader that hears from no majority steps down',
        section: 'thesis\u00A0§6.2',
        on: { checkQuorum: true },
      },
      {
        name: 'Leader stickiness',
        effect: 'nodes that hear a leader ignore vote requests',
        section: 'thesis\u00A0§4.2.3',
        on: { leaderStickiness: true },
      },
    ],
  ],
  [
    'Replication',
    [
      { name: 'Without the no-op', effect: 'a new leader appends nothing', section: '§8', on: { noOp: false } },
      { name: 'Plain replication', effect: 'nextIndex moves as in Figure 2', on: { plainReplication: true } },
      { name: 'No pipelining', effect: 'each append waits for its reply', on: { pipelining: false } },
      {
        // Few enough that a handful of writes reaches the limit.
        name: 'Narrow window',
        effect: 'at most 4 appends in flight to a node',
        section: 'thesis\u00A0§10.2.2',
        on: { maxInflightMessages: 4 },
      },
      { name: 'Probe silent nodes', effect: 'one append at a time', on: { probeSilent: true } },
      { name: 'Eager commit', effect: 'followers learn of a commit at once', on: { eagerCommit: true } },
      {
        name: 'Forwarding',
        effect: 'followers forward requests to the leader',
        section: 'thesis\u00A0§6.2',
        on: { forwarding: true },
      },
    ],
  ],
  [
    'Logs',
    [
      {
        name: 'Snapshots',
        effect: 'compact the log every 20 entries',
        section: '§7',
        on: { snapshot: snapshotsToSee },
      },
    ],
  ],
  [
    'Clients',
    [
      leaseSwitch,
      { name: 'Sessions expire after 10 idle seconds', section: 'thesis\u00A0§6.3', on: { sessions: sessionsToSee } },
    ],
  ],
];

/** Returns the switches that are on in a configuration. One that sets an amount is on whatever the amount. */
export function switchesOf(config: RunConfig): readonly Switch[] {
  const isOn = ({ on }: Switch): boolean => {
    const [[name, value] = ['', undefined]] = Object.entries(on);
    const present: unknown = Reflect.get(config, name);
    return typeof value === 'boolean' ? present === value : present !== undefined;
  };
  return switchGroups.flatMap(([, switches]) => switches.filter(isOn));
}

/** The limits in bytes, with their labels. */
export const sizeLimits = [
  ['maxInflightBytes', 'In flight to one follower'],
  ['maxBytesPerAppend', 'In one append'],
  ['maxUncommittedBytes', 'Uncommitted on the leader'],
  ['quotaBytes', 'In the store'],
] as const;
