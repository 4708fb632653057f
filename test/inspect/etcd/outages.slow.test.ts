import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Step } from '../../../src/inspect/model/step.ts';
import { answerOf } from '../../../src/inspect/report/describe-diagnosis.ts';
import { describeEvidence } from '../../../src/inspect/report/describe-report.ts';
import { eventually } from '../../support/eventually.ts';
import {
  destructionWith,
  inspect,
  readReport,
  rebuildFrom,
  replace,
  run,
  stepWith,
  valuesFor,
} from './follow-advice.ts';
import { type EtcdMember, expectEveryKey, hasEtcd, shell, startCluster } from './outage-cluster.ts';
import { scaled } from '../../support/scale.ts';

async function wipe(member: EtcdMember): Promise<void> {
  await member.kill();
  await rm(member.dataDir, { recursive: true });
}

/** Overwrites both headers of the database. */
async function damage(member: EtcdMember): Promise<void> {
  await member.kill();
  await writeFile(join(member.dataDir, 'member/snap/db'), new Uint8Array(2 ** 15), { flag: 'r+' });
}

const THREE_ELECTIONS = /(?:is starting a new election.*){3}/s;

interface Setup {
  readonly name: string;
  readonly settings: Readonly<Record<string, string>>;
}

/** etcd 3.4 writes plain lines and has no pre-votes, unless it gets the settings that are the default from 3.5 on. */
const setups: readonly Setup[] = [
  { name: 'its defaults', settings: {} },
  { name: 'JSON and pre-votes', settings: { ETCD_LOGGER: 'zap', ETCD_PRE_VOTE: 'true' } },
];

/** The outages take turns at the setups. At the full count each has both. */
const setupsAt = (turn: number): readonly Setup[] =>
  (turn % 2 === 0 ? setups : [...setups].reverse()).slice(0, scaled(2));

const withSetups = (variants: readonly string[]): readonly (Setup & { readonly variant: string })[] =>
  variants.flatMap((variant, turn) => setupsAt(turn).map(({ name, settings }) => ({ name, settings, variant })));

describe.skipIf(!hasEtcd)('the advice for real etcd keeps every key', () => {
  it.for(setupsAt(0))('after a lost majority, with $name', async ({ settings }) => {
    const cluster = await startCluster(settings);
    const [intact, ...lost] = cluster.members;
    await Promise.all(lost.map(wipe));
    await intact.logs(THREE_ELECTIONS);
    const step = destructionWith(await inspect(intact.log), 'snapshot restore');
    expect(await run(step.requires.check, valuesFor(cluster, intact))).toContain('no leader');
    await rebuildFrom(cluster, step, intact, [intact]);
    await expectEveryKey(cluster);
  });

  it.for(withSetups(['a new', 'the old']))(
    'after two members have formed a second, empty cluster with $variant token, with $name',
    async ({ variant: token, settings }) => {
      const cluster = await startCluster(settings);
      const [intact, ...empty] = cluster.members;
      await Promise.all([intact.kill(), ...empty.map(wipe)]);
      for (const member of empty) {
        if (token === 'a new') member.settings['ETCD_INITIAL_CLUSTER_TOKEN'] = 'second';
        member.start();
      }
      expect(await empty[0].ask('get --prefix key-')).toBe('');
      // With the old token all IDs stay, so the intact member only seems to be down.
      if (token === 'a new') {
        intact.start();
        await intact.logs(/cluster ID mismatch/);
      }
      const steps = await inspect(cluster.evidence);
      if (token === 'the old') expect(steps[0]?.text).toMatch(/^Copy the data folder of (?:every member|m1) /);
      else expect(steps.slice(0, 2).map(({ text }) => text)).toContainEqual(expect.stringMatching(/^m1 holds data/));
      await run(stepWith(steps, 'endpoint status'), valuesFor(cluster, intact));
      const revisions: number[] = [];
      for (const member of cluster.members) {
        await member.kill();
        const table = await run(stepWith(steps, 'snapshot status'), valuesFor(cluster, member));
        revisions.push(Number(/\| +[\da-f]+ \| +(\d+) /.exec(table)?.[1]));
      }
      expect(revisions.map((revision) => revision > 1)).toEqual([true, false, false]);
      await rebuildFrom(cluster, destructionWith(steps, 'snapshot restore'), intact);
      await expectEveryKey(cluster);
    },
  );

  it.for(setupsAt(1))(
    'after two members have lost their data and logs, and have founded the cluster again, with $name',
    async ({ settings }) => {
      const cluster = await startCluster(settings);
      const [intact, ...empty] = cluster.members;
      await Promise.all([intact.kill(), ...empty.map(wipe)]);
      for (const member of empty) {
        await rm(member.log);
        member.start();
      }
      expect(await empty[0].ask('get --prefix key-')).toBe('');
      await empty[0].logs(/health check for peer|prober detected/);
      // Plain lines have only its ID.
      const id = /^(\w{8})\w*, \w+, m1,/m.exec(await empty[0].ask('member list'))?.[1];
      for (const paths of [[empty[0].log], empty.map(({ log }) => log), [cluster.evidence]]) {
        expect((await inspect(...paths))[0]?.text).toMatch(
          new RegExp(`^Copy the data folder of (?:m1|${id}|every member) `),
        );
      }
      const founders = await readReport(...empty.flatMap(({ log, dataDir }) => [log, dataDir]));
      expect(describeEvidence(founders)).toContain('The disks do not show which member to recover from');
      expect(describeEvidence(await readReport(cluster.evidence))).not.toMatch(/Recover from [^:]*m[23]/);
      const values = valuesFor(cluster, intact);
      await run(stepWith(await inspect(cluster.evidence), 'cp -a'), values);
      // The copy alone must be enough.
      await Promise.all(cluster.members.map(wipe));
      intact.dataDir = values['SAVED_DIR'] ?? '';
      intact.start();
      await intact.logs(THREE_ELECTIONS);
      await rebuildFrom(cluster, destructionWith(await inspect(intact.log), 'snapshot restore'), intact, [intact]);
      await expectEveryKey(cluster);
    },
  );

  it.for(withSetups(['the logs and the disks', 'only the disks']))(
    'after damage to two databases that $variant show, with $name',
    async ({ variant: where, settings }) => {
      const cluster = await startCluster(settings);
      const [intact, ...damaged] = cluster.members;
      await Promise.all(damaged.map(damage));
      if (where !== 'only the disks') for (const member of damaged) member.start();
      await Promise.all([intact.logs(THREE_ELECTIONS), ...damaged.map((member) => member.ended())]);
      const steps = await inspect(cluster.evidence);
      expect(steps.map(({ risk }) => risk)).toEqual(['looks', 'looks', 'destroys', 'looks', 'destroys']);
      expect(steps[0]?.text).toContain('Do not start m2 and m3');
      const step = destructionWith(steps, 'snapshot restore');
      expect(step.requires.text).toContain('that of m1 is the newest');
      await rebuildFrom(cluster, step, intact);
      await expectEveryKey(cluster);
    },
  );

  it.for(setupsAt(2))('after damage to all databases, with a backup, with $name', async ({ settings }) => {
    const cluster = await startCluster(settings);
    const [member] = cluster.members;
    await Promise.all(cluster.members.map(damage));
    member.start();
    await member.ended();
    await rebuildFrom(cluster, destructionWith(await inspect(member.log), 'LAST_BACKUP'), member);
    await expectEveryKey(cluster);
  });

  it.for(setupsAt(3))('after a full quota, with $name', async ({ settings }) => {
    const cluster = await startCluster({ ...settings, ETCD_QUOTA_BACKEND_BYTES: String(2 ** 21) });
    const [member] = cluster.members;
    const put = `etcdctl --endpoints=${member.clientUrl} put large ${'x'.repeat(100_000)} 2>&1 || true`;
    await eventually('the quota is reached', async () => /space exceeded/.exec(await shell(put))?.[0]);
    const steps = await inspect(member.log);
    const values = valuesFor(cluster, member);
    expect(await run(stepWith(steps, 'alarm list'), values)).toContain('NOSPACE');
    const compact = destructionWith(steps, 'compact');
    const revision = /"revision":(\d+)/.exec(await run(compact.requires.check, values))?.[1];
    await run(compact.copy, values);
    await run(compact, { ...values, REVISION: revision });
    await run(stepWith(steps, 'defrag'), values);
    expect(await shell(put)).toBe('OK\n');
    await expectEveryKey(cluster);
  });

  it.for(setupsAt(4))('after a member was wiped, with $name', async ({ settings }) => {
    const cluster = await startCluster(settings);
    const [intact, , wiped] = cluster.members;
    await wipe(wiped);
    await intact.ask('get writer');
    wiped.start();
    await wiped.ended();
    await replace(cluster, destructionWith(await inspect(cluster.evidence), 'member add'), wiped);
    await expectEveryKey(cluster);
  });

  it.for(setupsAt(5))('after a member has changed its address, with $name', async ({ settings }) => {
    const cluster = await startCluster(settings);
    const [intact, , moved] = cluster.members;
    await moved.kill();
    moved.peerUrl = moved.spareUrl;
    moved.start();
    // It can still call the others. A probe counts only if it fails some seconds after that.
    await moved.ask('get writer');
    await intact.logs(/(?:(?:health check for peer|prober detected)[^\n]*connection refused.*){3}/s);
    await run(stepWith(await inspect(cluster.evidence), 'member update'), valuesFor(cluster, moved));
    await expectEveryKey(cluster);
    // The member now counts for the majority.
    await cluster.members[1].kill();
    expect(await moved.ask('put moved yes')).toBe('OK\n');
  });

  it.for(withSetups(['https', 'http']))(
    'after the peers have changed to $variant, with $name',
    async ({ settings, variant }) => {
      const known = variant === 'https' ? 'http' : 'https';
      const cluster = await startCluster({ ...settings, ETCD_PEER_AUTO_TLS: 'true' }, known);
      const { members } = cluster;
      const withScheme = ({ peerUrl }: EtcdMember, scheme: string): string => peerUrl.replace(/^\w+/, scheme);
      const restart = async (some: readonly EtcdMember[], scheme: string): Promise<void> => {
        await Promise.all(some.map((member) => member.kill()));
        for (const member of some) {
          member.peerUrl = withScheme(member, scheme);
          member.start();
        }
      };
      const updateEach = async (step: Step, scheme: string): Promise<void> => {
        for (const member of members) {
          await member.ask('endpoint health');
          await run(step, {
            ...valuesFor(cluster, member),
            ENDPOINT: member.clientUrl,
            PEER_URL: withScheme(member, scheme),
          });
          await restart([member], scheme);
          await member.put('scheme', scheme);
        }
      };
      const findCause = async (): Promise<string | undefined> =>
        answerOf(await readReport(members[0].log)).groups[0]?.cause?.id;
      const failedProbes = (errors: string): RegExp =>
        new RegExp(`(?:(?:health check for peer|prober detected)[^\\n]*(?:${errors}).*){4}`, 's');
      await restart(members, variant);
      // A peer that is still starting refuses the first probes.
      await members[0].logs(failedProbes('EOF|reset|TLS'));
      expect(await findCause()).toBe('changed-scheme');
      const steps = await inspect(members[0].log);
      expect(steps.map(({ risk }) => risk)).toEqual(['changes', 'changes']);
      await restart(members, known);
      await expectEveryKey(cluster);
      await updateEach(stepWith(steps, 'member update'), variant);
      await expectEveryKey(cluster);
      // The log now has all starts, and the last one repeats the old URLs before their updates.
      await Promise.all(members.map((member) => member.kill()));
      members[0].start();
      await members[0].logs(failedProbes('refused'));
      // Many restarts in a short time explain more than the refused connections.
      expect(await findCause()).toBeOneOf(['unreachable-refused', 'killed']);
    },
  );
});
