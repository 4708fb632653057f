import { expect, it } from 'vitest';
import { countDevices } from '../../../src/play/narration/names/devices.ts';

const on = (machineId: string) => ({ kind: 'machine', name: 'raspberrypi', machineId, isReachable: true }) as const;

it('machines with one host name count apart, and the nodes of one machine count once', () => {
  const devices = { n1: on('a'), n2: on('a'), n3: on('b'), n4: on('c') };
  expect(countDevices({ devices }, Object.keys(devices))).toBe(3);
});
