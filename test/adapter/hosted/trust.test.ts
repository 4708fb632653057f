import { describe, expect, it } from 'vitest';
import { cleanName, mergeRosters, type Roster } from '../../../src/adapter/protocol/hosted/roster.ts';
import { chooseNetwork } from '../../../src/adapter/hosted/own-address.ts';
import { createMachineKey, isSigned, signPart } from '../../../src/adapter/hosted/signatures.ts';
import { mayDial } from '../../../src/adapter/protocol/hosted/address-scope.ts';

it('a name loses what could control a terminal or reverse the text around it', () => {
  expect(cleanName(' \u001b[2Jlab\n\u202e07 <b>')).toBe('[2Jlab  07 <b>');
  expect(Array.from(cleanName('🐳'.repeat(50)))).toHaveLength(40);
});

it('a name needs a character that can be seen', () => {
  expect(['\u200b', '\u3164 \u2060', '\u2800', 'a\u200cb'].map(cleanName)).toEqual(['', '', '', 'a\u200cb']);
});

it.each([
  ['192.168.1.2', '10.0.0.1:4101', true],
  ['192.168.1.2', '203.0.113.1:4101', false],
  ['192.168.1.2', '127.0.0.1:4101', false],
  ['192.168.1.2', '[::ffff:7f00:1]:4101', false],
  ['192.168.1.2', '169.254.1.1:4101', false],
  ['192.168.1.2', 'node.example:4101', false],
  ['127.0.0.1', '127.0.0.1:4101', true],
  ['127.0.0.1', '10.0.0.1:4101', false],
  ['203.0.113.2', '203.0.113.1:4101', true],
  ['203.0.113.2', '127.0.0.1:4101', false],
  ...['0.0.0.0', '[::]', '[::ffff:0:0]', '[::7f00:1]', 'localhost', 'node.example', '0177.0.0.1', '224.0.0.1'].map(
    (host): [string, string, boolean] => ['203.0.113.2', `${host}:4101`, false],
  ),
  ['fd00::1', '[fc00::2]:80', true],
  ['fd00::1', '[fc::2]:80', false],
  ['::1', '127.0.0.2:80', true],
  ['10.0.0.1', '172.31.255.1:80', true],
  ['10.0.0.1', '172.32.0.1:80', false],
  ['10.0.0.1', '100.127.0.1:80', true],
  ['10.0.0.1', '100.128.0.1:80', false],
])('a machine at %s dials %s: %s', (own, address, expected) => {
  expect(mayDial(own, address)).toBe(expected);
});

describe('The choice of a network', () => {
  it('prefers a real local one, and names the others', () => {
    const networks = [
      { name: 'docker0', host: '172.17.0.1' },
      { name: 'eth0', host: '203.0.113.2' },
      { name: 'wlan0', host: '192.168.1.2' },
    ];
    expect(chooseNetwork(networks)).toEqual({
      host: '192.168.1.2',
      note: 'Using 192.168.1.2 (wlan0). This machine also has 172.17.0.1 (docker0) and 203.0.113.2 (eth0); choose with --address.',
    });
  });

  it('never takes a public address', () => {
    expect(chooseNetwork([{ name: 'eth0', host: '203.0.113.2' }])).toHaveProperty(
      'error',
      expect.stringContaining('add --address 203.0.113.2'),
    );
  });
});

describe('A roster', () => {
  const [host, guest] = [createMachineKey(), createMachineKey()];
  const guests = [host, guest].map(
    ({ publicKey }, at) => ({ id: `n${at + 1}`, name: 'lab', publicKey, state: 'member' }) as const,
  );
  const roster: Roster = {
    list: signPart({ guests, isClosed: true, version: 1 }, host),
    places: [],
    slowMotion: { isOn: false, version: 0 },
  };
  const place = { id: 'n2', name: 'lab', address: '10.0.0.2:4101', nodes: [], version: 1 };

  it('takes the place of a machine only with its signature, and only if it is newer', () => {
    expect(mergeRosters(roster, { ...roster, places: [signPart(place, host)] }, isSigned)).toBe(roster);
    const moved = mergeRosters(roster, { ...roster, places: [signPart({ ...place, version: 2 }, guest)] }, isSigned);
    expect(moved.places).toHaveLength(1);
    expect(mergeRosters(moved, { ...roster, places: [signPart(place, guest)] }, isSigned)).toBe(moved);
  });

  it('is opened for joins only by the host', () => {
    const opened = { guests, isClosed: false, version: 2 };
    expect(mergeRosters(roster, { ...roster, list: signPart(opened, guest) }, isSigned)).toBe(roster);
    expect(mergeRosters(roster, { ...roster, list: signPart(opened, host) }, isSigned).list.isClosed).toBe(false);
  });
});
