import type { SabotageName } from '../core/raft/rules.ts';

interface IncidentLinks {
  /** The ids of the chapters whose end leads to the incident. */
  readonly chapters: readonly string[];
  /** The broken rules that lead to it. */
  readonly sabotages: readonly SabotageName[];
  /** Its symptoms and names, as people type them into Search. */
  readonly keywords: readonly string[];
}

/** The ways to each incident, by its id. They are apart from the stories, so that a link does not load their text. */
export const incidentLinks: Readonly<Record<string, IncidentLinks>> = {
  cloudflare: {
    chapters: ['elections'],
    sabotages: [],
    keywords: [
      'cloudflare outage',
      'byzantine failure',
      'partial partition',
      'one cut link',
      'faulty switch',
      'repeated elections',
      'leader keeps changing',
      'disruptive follower',
      'read-only',
      'pre-vote',
      'prevote',
    ],
  },
  'deaf-leader': {
    chapters: ['partitions'],
    sabotages: [],
    keywords: [
      'one-way partition',
      'asymmetric partition',
      'simplex',
      'leader cannot receive',
      'no election',
      'writes hang',
      'nothing commits',
      'check quorum',
      'checkquorum',
    ],
  },
  'lost-disk': {
    chapters: ['disk'],
    sabotages: ['empty-disk-counted'],
    keywords: [
      'lost disk',
      'empty disk',
      'wiped disk',
      'deleted data directory',
      'disk reset',
      'data loss',
      'acknowledged write lost',
      'empty vote',
      'amnesia',
      'jetstream',
    ],
  },
  'two-changes': {
    chapters: ['joining'],
    sabotages: ['change-before-commit'],
    keywords: [
      'single-server membership change bug',
      'membership bug',
      'configuration change',
      'reconfiguration',
      'lost write',
      'data loss',
      'split brain',
      'raft-dev',
      'copycat',
      'atomix',
      'ongaro',
      'dissertation',
      'errata',
    ],
  },
  'counted-copies': {
    chapters: ['figure-8'],
    sabotages: ['figure-8'],
    keywords: [
      'committed entry overwritten',
      'data corruption',
      'data loss',
      'replicas diverge',
      'previous term',
      'prior term',
      'commit rule',
    ],
  },
  'new-leader-read': {
    chapters: ['stale-reads'],
    sabotages: ['read-before-commit'],
    keywords: [
      'stale read',
      'stale read after leader change',
      'old value',
      'read index',
      'readindex',
      'linearizable read',
      'failover',
      'no-op',
    ],
  },
  'lease-transfer': {
    chapters: ['leases'],
    sabotages: ['lease-kept-in-transfer'],
    keywords: [
      'tikv',
      'raft-rs',
      'stale read',
      'lease read',
      'leader lease',
      'leadership transfer',
      'transfer leader',
      'TimeoutNow',
      'MsgTimeoutNow',
      'old value',
    ],
  },
  'absent-member': {
    chapters: ['joining'],
    sabotages: [],
    keywords: [
      'member add',
      'unstarted member',
      'added a member',
      'lost quorum',
      'cannot remove member',
      'read-only',
      'context deadline exceeded',
      'request timed out',
      'wrong peer url',
      'learner',
    ],
  },
};

/** The id of the incident in which a real system had this bug. */
export function findIncidentOfSabotage(name: SabotageName): string | undefined {
  return Object.entries(incidentLinks).find(([, { sabotages }]) => sabotages.includes(name))?.[0];
}
