// Repairs of the members of a cluster.
import type { Setting } from '../../../model/guide.ts';
import { askFor, change, look, type Destruction, type Step } from '../../../model/step.ts';
import { proceduresOf } from './procedures.ts';
import { etcdctl, etcdutlOf, isBefore3x, isRancher, manualOf, toolNoteOf } from './tools.ts';

export const askLeader = (setting: Setting): Step => ({ risk: 'looks', ...proceduresOf(setting).status });
export const listMembers = (setting: Setting): Step => ({ risk: 'looks', ...proceduresOf(setting).list });

/** `opening` is the first sentence, which says whom and when. */
export function removeMember(
  setting: Setting,
  opening = 'If a member is gone for good, remove it.',
): Destruction<string> {
  const { remove, backUp, status } = proceduresOf(setting);
  return {
    risk: 'destroys',
    ...remove,
    text: `${opening} ${remove.text}`,
    copy: backUp,
    requires: {
      fact: 'others-have-majority',
      text: 'The other members have your data, a leader and a majority without the member that this step takes out.',
      check: { ...status, text: `${status.text} Also read some of your old and new data from the members that stay.` },
    },
    loses: 'A removed member can never return with its data. What only it holds is lost.',
  };
}

export function replaceMember(
  setting: Setting,
  opening = 'If the others have a majority, replace the member.',
): Destruction<string> {
  const { replace } = proceduresOf(setting);
  return { ...removeMember(setting), ...replace, text: `${opening} ${replace.text}` };
}

/** A sentence to append to what a restore loses. Kubernetes and Swarm store no such keys, and etcd 3.6 has none. */
function noteOnV2(setting: Setting): string {
  const canHaveThem = setting.product === undefined && (setting.version === undefined || isBefore3x(setting, 6));
  return canHaveThem ? ' A restore also drops all keys of the v2 API, which etcd serves up to 3.5.' : '';
}

export function rebuild(
  setting: Setting,
  opening = 'If a majority is gone for good, rebuild the cluster from the newest intact member.',
): Destruction<string> {
  const { rebuild: procedure, copyAll, status } = proceduresOf(setting);
  return {
    risk: 'destroys',
    ...procedure,
    text: `${opening} ${procedure.text}`,
    copy: copyAll,
    requires: {
      fact: 'member-has-newest-data',
      text: 'No majority runs or can start with its own data, and the member that you rebuild from has the newest intact data.',
      check: {
        ...status,
        text:
          setting.product === 'swarm'
            ? `${status.text} If several managers are left, the highest logterm and then index in their requests for votes show the newest.`
            : `${status.text} If several are left without a leader, open their data folders together in Whitewater, which names the newest intact one.`,
      },
    },
    loses: `Writes that the chosen member lacks are lost, and so can be the last ones in its write-ahead log.${noteOnV2(setting)} Restore a backup only if no intact member is newer, because a backup lacks all later writes.`,
  };
}

function restoreBackup(setting: Setting, opening = 'If no member is intact, restore the newest backup.'): Step {
  const { restoreBackup: procedure, copyAll } = proceduresOf(setting);
  return {
    risk: 'destroys',
    ...procedure,
    text: `${opening} ${procedure.text}`,
    copy: copyAll,
    requires: {
      fact: 'manual-check',
      text: 'No member has intact data that is newer than the backup.',
      check: {
        text: 'If this is the only member, or the logs of all show damaged or lost data, find the newest backup and its date.',
      },
    },
    loses: `All writes since the backup are lost.${noteOnV2(setting)}`,
  };
}

/** For a member whose data is damaged or gone. The repair that loses least comes first. */
export function replaceOrRebuild(setting: Setting): readonly Step[] {
  return [
    replaceMember(setting),
    rebuild(setting),
    ...(setting.hasIntactData === true ? [] : [restoreBackup(setting)]),
  ];
}

/**
 * For a record that an old release refuses: etcd-io/etcd issues 14025 and 15090, and pulls 14127 (3.5.5) and 15069 (3.5.7). The fixed
 * release cuts the log before a record that ends beyond its file, hence the copy. Swarm reads its log with code of its own.
 */
export function startFixedRelease(setting: Setting): readonly Step[] {
  if (setting.product === 'swarm') return [];
  return [
    change(
      'If this is etcd, stop this member and copy its DATA_DIR to a new folder COPY. Then start it with the newest patch release of its minor version. etcd’s maintainers call this error a bug that 3.5.7 fixes (their issue 15090). We have not tested this step. If the member starts, skip the other steps.',
      'cp -a DATA_DIR COPY',
    ),
  ];
}

/** k3s, RKE2 and Swarm manage the member list themselves. */
const isManaged = (setting: Setting): boolean => isRancher(setting) || setting.product === 'swarm';

function updateAddress(setting: Setting): Step {
  return {
    ...change(
      'If a member has a new address, set its new PEER_URL for its MEMBER_ID, and start it with that URL in its flags and certificates. It keeps its data. ENDPOINT is the client URL of a member that has a leader.',
      etcdctl(setting, 'member list -w table'),
      etcdctl(setting, 'member update MEMBER_ID --peer-urls=PEER_URL'),
    ),
    manual: manualOf(setting, 'runtime-configuration'),
  };
}

export function lostPeer(setting: Setting): readonly Step[] {
  return [...(isManaged(setting) ? [] : [updateAddress(setting)]), removeMember(setting)];
}

export function changedAddress(setting: Setting): readonly Step[] {
  return [
    isManaged(setting)
      ? replaceMember(setting, 'If the old address is gone and the others have a majority, replace the member.')
      : updateAddress(setting),
    rebuild(
      setting,
      'If the only member or a majority has lost its address for good, rebuild the cluster from the newest intact member.',
    ),
  ];
}

export function changedScheme(setting: Setting): readonly Step[] {
  if (isManaged(setting)) {
    return [
      look(
        'The product sets the peer URLs itself. Look for a setting that overrides them, and for a proxy between the members.',
      ),
    ];
  }
  return [
    change(
      'Start each member on its own data. In --listen-peer-urls and --initial-advertise-peer-urls, use the scheme that the member list holds for it. The last line “added member” or “updated member” for its ID has that URL. Give all members their flags for peer TLS, because they need them to call an https URL.',
    ),
    {
      ...change(
        'When the cluster has a leader, change the scheme of one member at a time: set its new PEER_URL for its MEMBER_ID, and restart it with that URL in those two flags. Wait until it is healthy before you change the next. ENDPOINT is the client URL of a member that has a leader.',
        etcdctl(setting, 'member list -w table'),
        etcdctl(setting, 'member update MEMBER_ID --peer-urls=PEER_URL'),
      ),
      manual: manualOf(setting, 'runtime-configuration'),
    },
  ];
}

function sampleDatabase(setting: Setting): Step {
  return change(
    `A member that does not answer can be the one with the data. Stop it, copy its DATA_DIR to a new folder SAMPLE, and read its revision and its number of keys.${toolNoteOf(setting)}`,
    'cp -a DATA_DIR SAMPLE',
    `${etcdutlOf(setting)} snapshot status SAMPLE/member/snap/db -w table`,
  );
}

function ifSideHasData(step: Destruction<string>, text: string, check: Step): Step {
  return {
    ...step,
    requires: { fact: 'other-side-has-data', text, check },
    loses: `All that was written to the other cluster is lost. ${step.loses}`,
  };
}

export function joinTwoClusters(setting: Setting): readonly Step[] {
  const check = askFor(
    'Find out which cluster has your data: compare the sizes and the Raft indexes. ENDPOINTS are the client URLs of all members, and the log of each has its cluster ID.',
    etcdctl(setting, 'endpoint status -w table', 'ENDPOINTS'),
  );
  return [
    check,
    sampleDatabase(setting),
    ifSideHasData(
      replaceMember(
        setting,
        'If the cluster with your data has a leader, replace only the members of the other one, one at a time.',
      ),
      'The cluster that stays has your data and a leader.',
      check,
    ),
    ifSideHasData(
      rebuild(setting, 'If the cluster with your data has no majority, rebuild it from its newest intact member.'),
      'The member that you rebuild from has your data, and its cluster cannot get a majority again.',
      check,
    ),
  ];
}

/** The empty members are a majority, so they cannot be replaced one at a time. */
export function recoverOldData(setting: Setting): readonly Step[] {
  const check = askFor(
    'Find out which members still have your data. The sizes and the Raft indexes are a hint, but only the keys tell. ENDPOINTS are the client URLs of all members.',
    etcdctl(setting, 'endpoint status -w table', 'ENDPOINTS'),
  );
  return [
    check,
    sampleDatabase(setting),
    ifSideHasData(
      rebuild(setting, 'Rebuild the cluster from the newest member with your data.'),
      'The member that you rebuild from has your data.',
      check,
    ),
    restoreBackup(setting, 'If no member has your data, restore the newest backup.'),
  ];
}

/** For the members that a reset has left out. */
export function rejoinAfterReset(setting: Setting): Step {
  const step = replaceMember(setting, 'Add the other members again, one at a time.');
  return {
    ...step,
    requires: {
      fact: 'manual-check',
      text: 'The remaining member works, and has your data.',
      check: { text: 'Read some of your latest writes from the remaining member.' },
    },
    loses: 'The old folders of the others can hold later writes, which the cluster does not get.',
  };
}
