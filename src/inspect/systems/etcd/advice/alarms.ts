// The ways out of the two alarms of etcd.
import type { Setting } from '../../../model/guide.ts';
import { askFor, change, look, type Step } from '../../../model/step.ts';
import { proceduresOf } from './procedures.ts';
import { replaceMember } from './repairs.ts';
import { etcdctl, isBefore3x, isRancher, manualOf } from './tools.ts';

function listAlarms(setting: Setting): Step {
  const reason = isBefore3x(setting, 6) ? '' : ', because from etcd 3.6 on the log cannot tell';
  return askFor(
    `Check that the alarm is still on${reason}. ENDPOINT is the client URL of a member.`,
    etcdctl(setting, 'alarm list'),
  );
}

/**
 * k3s and RKE2 exit when they cannot write, and then no command reaches etcd. So the first step needs none. They need no compaction by
 * hand either: the API server compacts the history every five minutes.
 */
function raiseQuota(setting: Setting): readonly Step[] {
  return [
    change(
      'Raise the quota first, which also works if the server has stopped. On each server, add --etcd-arg=quota-backend-bytes=BYTES to the flags of the service, or the same as etcd-arg to its config.yaml. BYTES must be well above the size of the database, and the disk needs room for a second copy of it. The default is 2 GiB, and etcd advises at most 8 GiB (8589934592).',
    ),
    change(
      'Start the servers that have stopped, then restart the others one at a time. Current releases disarm the alarm at their start.',
    ),
    listAlarms(setting),
    change('If NOSPACE is still on, and no other alarm, disarm it.', etcdctl(setting, 'alarm disarm')),
    look('Find out which objects fill the database, because the alarm returns at the new quota.'),
  ];
}

export function freeQuota(setting: Setting): readonly Step[] {
  if (isRancher(setting)) return raiseQuota(setting);
  return [
    listAlarms(setting),
    {
      risk: 'destroys',
      text: 'Compact the history up to REVISION.',
      commands: [etcdctl(setting, 'compact REVISION --physical --command-timeout=5m')],
      manual: manualOf(setting, 'maintenance'),
      copy: proceduresOf(setting).backUp,
      requires: {
        fact: 'manual-check',
        text: 'No client needs values from before REVISION.',
        check: {
          text: 'Read the current REVISION from the field "revision". Find out whether a client reads older ones. Kubernetes copes without them.',
          commands: [etcdctl(setting, 'endpoint status -w json')],
          asksForOutput: true,
        },
      },
      loses: 'All earlier values of the keys are lost. Their current values stay.',
    },
    change(
      'Defragment the members, which this command does in turn, and end the alarm. ENDPOINTS are all client URLs, with commas. If the alarm returns, raise --quota-backend-bytes.',
      etcdctl(setting, 'defrag --command-timeout=5m', 'ENDPOINTS'),
      etcdctl(setting, 'alarm disarm'),
    ),
  ];
}

export function compareHashes(setting: Setting): Step {
  return askFor(
    'Compare the hashes of the members at one revision. ENDPOINTS are their client URLs, with commas. A hash does not tell which data is right, so also compare keys that you know.',
    etcdctl(setting, 'endpoint hashkv -w json', 'ENDPOINTS'),
  );
}

export function replaceWrongData(setting: Setting): Step {
  const { copyAll } = proceduresOf(setting);
  return {
    ...replaceMember(setting, 'Replace the member with the wrong data.'),
    copy: { ...copyAll, text: `${copyAll.text} Then start them again.` },
    requires: {
      fact: 'manual-check',
      text: 'The other members have the right data, and a majority.',
      check: compareHashes(setting),
    },
  };
}

export function mendCorruption(setting: Setting): readonly Step[] {
  return [
    listAlarms(setting),
    replaceWrongData(setting),
    change('When all members agree, end the alarm.', etcdctl(setting, 'alarm disarm')),
  ];
}
