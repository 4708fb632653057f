import type { FactPattern, Server } from '../../model/fact.ts';

/** What k3s and RKE2 say about the etcd that they manage. Their lines about leaders are about Kubernetes leases, not about Raft. */
export const k3sFacts: readonly FactPattern[] = [
  {
    words: ['member of the etcd cluster'],
    read: (text) => {
      const [, list, own] = /Found \[(.*)\], expect: ([^\s"\\]+)/.exec(text) ?? [];
      if (list === undefined || own === undefined) return [];
      return [
        { type: 'self', ...parseMember(own) },
        { type: 'members', list: (list.match(/\S+/g) ?? []).map(parseMember) },
      ];
    },
  },
  {
    words: ['to etcd cluster ['],
    read: (text) => {
      const [, own, list = ''] = /Adding (?:member )?(\S+) to etcd cluster \[(.*)\]/.exec(text) ?? [];
      if (own === undefined) return [];
      const peers = (list.match(/\S+/g) ?? []).map((entry) => ({ type: 'peer', ...parseMember(entry) }) as const);
      return [{ type: 'self', ...parseMember(own) }, ...peers, { type: 'joining' }];
    },
  },
  {
    words: ['been promoted from learner', 'to finish joining etcd', 'Starting etcd to join cluster'],
    read: () => [{ type: 'joining' }],
  },
  // They write this with other data stores, too.
  {
    words: ['k3s is up and running', 'rke2 is up and running'],
    read: () => [{ type: 'learns-leader', isMention: true }],
    isGeneric: true,
  },
];

/** Reads `name=address`. A member that has never started has no name. */
function parseMember(entry: string): Server {
  if (!entry.includes('=')) return { address: entry };
  const [name, address] = entry.split('=');
  return { name: name === '' ? undefined : name, address };
}
