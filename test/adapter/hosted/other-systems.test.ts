import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { MachineFolder } from '../../../src/adapter/hosted/machine-folder.ts';
import { describeSettings } from '../../../src/adapter/hosted/network-settings.ts';
import { chooseNetwork } from '../../../src/adapter/hosted/own-address.ts';
import { AttachableClusterNode } from '../../../src/adapter/server/api/attachable-cluster-node.ts';
import type { ClusterNode } from '../../../src/adapter/server/node/cluster-node.ts';

const runOn = (platform: NodeJS.Platform): void => void vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
afterEach(() => void vi.restoreAllMocks());

describe.each([
  { name: 'docker0', host: '172.17.0.1' },
  { name: 'VirtualBox Host-Only Network', host: '192.168.99.1' },
  { name: 'VMware Network Adapter VMnet8', host: '192.168.80.1' },
  { name: 'vEthernet (WSL)', host: '172.20.0.1' },
  { name: 'OpenVPN Wintun', host: '10.8.0.2' },
  { name: 'Ethernet 2', host: '192.168.56.1' },
  { name: 'Ethernet 3', host: '192.168.57.1', mac: '0a:00:27:00:00:0c' },
])('The virtual adapter $name', (virtual) => {
  it('comes after every real one', () => {
    for (const host of ['10.0.0.2', '192.168.56.7', '169.254.3.4']) {
      expect(chooseNetwork([virtual, { name: 'Wi-Fi', host }])).toMatchObject({ host });
    }
    expect(chooseNetwork([virtual, { name: 'Wi-Fi', host: '203.0.113.2' }])).toHaveProperty(
      'error',
      expect.stringContaining('203.0.113.2 is public'),
    );
  });

  it('is taken with a warning if there is no other', () => {
    expect(chooseNetwork([virtual])).toHaveProperty('note', expect.stringContaining('looks like a virtual adapter'));
  });
});

it('A lock that may be stale names its process and its file', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-lock-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'parent.pid');
  await writeFile(file, String(process.pid));
  runOn('win32');
  const refusal = await MachineFolder.lock(folder);
  expect(refusal).toContain(`process ${process.pid}.`);
  expect(refusal).toContain(`delete ${file}.`);
});

it('A node on Windows rules out Pause only if all nodes run on its machine', () => {
  runOn('win32');
  const node = {} as ClusterNode;
  expect(new AttachableClusterNode(node, undefined).unsupported.others).toHaveProperty('pause');
  expect(new AttachableClusterNode(node, undefined, 'hosted').unsupported.others).not.toHaveProperty('pause');
});

it('A failed join names the firewall of the called side, and the permission of a calling Mac', () => {
  runOn('darwin');
  expect(describeSettings('host')).toMatch(/^If the host .* firewall .* On this machine, .* Local Network/);
  expect(describeSettings('guest')).toMatch(/^If this machine .* firewall .* On the host, .* Local Network/);
  runOn('win32');
  expect(describeSettings('host')).not.toContain('Local Network');
});
