import { change, look } from '../../model/step.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { changedAddress, rejoinAfterReset, removeMember } from './advice/repairs.ts';

/** What k3s and RKE2 write about the etcd that they manage. */
export const k3sMessages: readonly KnownMessage[] = [
  {
    id: 'k3s-not-listed',
    about: 'identity',
    endsWithLeader: true,
    words: ['member of the etcd cluster'],
    pattern: /this server is (?:a )?not a member of the etcd cluster/,
    meaning:
      'The member list of etcd does not hold this server with its current name and address, so it does not start.',
    steps: (setting) => [
      change('Give the server its listed name and address back, or set node-ip to that address.'),
      ...changedAddress(setting),
    ],
    avoid: 'Do not run --cluster-reset while the other servers have a majority.',
    weight: 'cause',
  },
  {
    id: 'k3s-duplicate-name',
    about: 'identity',
    words: ['duplicate node name found'],
    meaning:
      'The server cannot join because etcd already has a member with its node name, often from before it was rebuilt.',
    steps: (setting) => [
      change('If another server has that name, give this one another node-name.'),
      removeMember(setting, 'If the old server is gone for good, remove it.'),
    ],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'k3s-other-token',
    words: ['encrypted with different token'],
    pattern: /bootstrap data already found and encrypted with different token/,
    meaning: 'The token of this server is not the one that encrypted the bootstrap data in the datastore.',
    steps: [
      change('Use the token from the file server/token of a working server, or the one from the time of the backup.'),
    ],
    avoid: 'Do not delete the bootstrap data, because it holds the certificate authorities of the cluster.',
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'k3s-newer-files',
    words: ['newer than datastore'],
    pattern: /newer than datastore and could cause/,
    meaning:
      'Certificates or credentials on disk differ from those in the datastore and are newer, so the server does not start.',
    steps: [
      {
        risk: 'destroys',
        text: 'Delete the files that the line names, and start again. The server writes them anew from the datastore.',
        copy: { text: 'Copy the folders server/tls and server/cred.' },
        requires: {
          fact: 'manual-check',
          text: 'The datastore has the certificates and keys that the cluster uses.',
          check: {
            text: 'Compare the files that the line names with those of a working server, and find out who changed them.',
          },
        },
        loses: 'The newer keys are lost, and with them any secrets that only they decrypt.',
      },
    ],
    isFatal: true,
    weight: 'cause',
  },
  {
    id: 'k3s-removed',
    about: 'identity',
    words: ['tombstone file has been', 'node has been removed from'],
    pattern: /tombstone file has been detected|[Tt]his node has been removed from the cluster\W+please restart/,
    meaning: 'This server was removed from etcd. At its next start it sets its data aside to join again.',
    steps: [look('Check that its setting "server" names a working server of the cluster.')],
    avoid: 'Do not start it with --cluster-init alone, because that can make a second cluster.',
    weight: 'cause',
  },
  {
    id: 'k3s-reset-done',
    words: ['without --cluster-reset', 'remove the cluster-reset'],
    pattern: /restart without --cluster-reset|remove the cluster-reset flag/,
    meaning: 'A cluster reset has finished, and this server is now the only member.',
    steps: (setting) => [change('If it has exited, start it without that flag.'), rejoinAfterReset(setting)],
    avoid: 'Do not run the reset on a second server.',
    weight: 'cause',
  },
  {
    id: 'k3s-etcd-not-ready',
    words: [
      'Failed to test data store',
      'Failed to test etcd',
      'Failed to check local etcd',
      'Waiting for etcd server',
      'Pod for etcd not synced',
    ],
    pattern:
      /Failed to test (?:data store|etcd) connection(?!: this server)|Failed to check local etcd status|Waiting for etcd server to become|Pod for etcd not synced/,
    meaning: 'The server waits for its own etcd, which does not run yet or has no majority.',
    steps: [
      change(
        'Read the log of etcd: k3s writes it to the journal, and RKE2 under /var/log/pods. After a full stop, start a majority of the servers together.',
      ),
    ],
    weight: 'symptom',
  },
  {
    id: 'k3s-join-timeout',
    words: ['join failed: ', 'Failed to get member list from etcd'],
    pattern: /(?:etcd cluster|ETCD) join failed: context deadline|Failed to get member list from etcd cluster/,
    meaning: 'The server tries to join, but etcd on the other servers did not answer.',
    steps: [look('Check that the servers reach each other on the ports 2379 and 2380, at the addresses in node-ip.')],
    weight: 'cause',
  },
  {
    id: 'k3s-lease-lost',
    words: ['leaderelection lost', 'failed to renew lease'],
    pattern: /leaderelection lost|failed to renew lease [\w-]+\//,
    meaning:
      'A Kubernetes controller could not renew its lease in time, so its process exits. That lease is not the Raft leader.',
    steps: [
      look(
        'Check whether the datastore answered too slowly just before, and check the load of the API server. If the datastore is etcd, look for slow syncs or elections in its log.',
      ),
    ],
    isGeneric: true,
    weight: 'symptom',
  },
  {
    id: 'k3s-datastore-silent',
    words: ['failed to reconcile with'],
    pattern: /failed to reconcile with (?:local datastore|temporary etcd): context deadline/,
    meaning:
      'The server does not start, because etcd on its own machine did not answer in time. That etcd may hang, be slow or have no majority.',
    steps: [look('Read the log of etcd, and check whether an etcd process from before the restart still runs.')],
    avoid: 'Do not run --cluster-reset while the other servers have a majority.',
    isFatal: true,
    weight: 'cause',
  },
];
