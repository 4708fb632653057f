import { type Evidence, type EvidenceFiles, labelsOf, type SystemReader } from '../../model/evidence.ts';
import { ownNamesIn } from '../../facts/facts-in.ts';
import { listLeaders } from '../../facts/history/list-leaders.ts';
import { readHistory } from '../../facts/history/read-history.ts';
import { facts as factRows } from './facts.ts';
import { guide } from './guide.ts';
import { messages } from './messages.ts';
import { isVaultData, readDisk } from './disk.ts';

/** Reads hashicorp/raft, as in Consul, Nomad and Vault: logs, and data folders with a raft.db. */
export const hashicorp: SystemReader = {
  name: 'hashicorp',
  title: 'hashicorp/raft (Consul, Nomad or Vault)',
  words: [
    'andidate state',
    'eader state',
    'ollower state',
    'lection won',
    'nitial configuration',
    'Node name:',
    'pdating configuration',
    'leadership transfer',
    'emoved ourself',
    'racefully shutting',
    'equesting shutdown',
    'ailed to contact',
  ],
  read,
  facts: factRows,
  messages,
  guide,
  isReadInParts: isVaultData,
  // The snapshot ends at the last entry of the log, committed or not.
  describeRescue: () =>
    'Copy the raft folders of all servers before you use peers.json. That recovery replaces the log by a snapshot, so a wrong choice of the server could not be undone.',
};

function read({ files, logs, facts }: EvidenceFiles): readonly Evidence[] {
  const names = new Map<string, string | undefined>();
  for (const log of logs) names.set(log.label, ownNamesIn(log, facts).name ?? names.get(log.label));
  const nameOf = (label: string): string => names.get(label) ?? label;
  const { elections, events, peers } = readHistory(logs, facts, { writerOf: ({ label }) => nameOf(label) });
  const disks = files.flatMap((file) => {
    const disk = readDisk(file, files);
    return disk === undefined ? [] : [{ path: file.path, disk }];
  });
  const labelFor = labelsOf(disks.map(({ path }) => path));
  if (elections.length + events.length + disks.length === 0) return [];
  const members = disks.map(({ path, disk }) => ({ label: nameOf(labelFor(path)), disk }));
  return [
    {
      members,
      elections: listLeaders(elections),
      events,
      peers,
      product: files.some(isVaultData) ? 'vault' : undefined,
    },
  ];
}
