import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { mergeRosters, type Place, placeSchema, type Roster } from '../../../src/adapter/protocol/hosted/roster.ts';

const place: Place = { id: 'n2', name: 'lab', address: '127.0.0.1:4101', nodes: [], version: 1, signature: '' };
const roster: Roster = {
  list: { guests: [], isClosed: false, version: 1, signature: '' },
  places: [place],
  slowMotion: { isOn: false, version: 1 },
};

describe('A roster', () => {
  it.each([{ name: '' }, { name: '\u001b[2Jlab' }, { name: 'x'.repeat(41) }, { address: 'localhost:4101' }])(
    'refuses a place with %j',
    (part) => {
      expect(v.is(placeSchema, place)).toBe(true);
      expect(v.is(placeSchema, { ...place, ...part })).toBe(false);
    },
  );

  it('takes nothing from its own copy, so that machines do not pass it on for ever', () => {
    expect(mergeRosters(roster, structuredClone(roster), () => true)).toBe(roster);
  });

  it('takes slow motion only if it is newer', () => {
    expect(mergeRosters(roster, { ...roster, slowMotion: { isOn: true, version: 0 } }, () => true)).toBe(roster);
    expect(
      mergeRosters(roster, { ...roster, slowMotion: { isOn: true, version: 2 } }, () => true).slowMotion.isOn,
    ).toBe(true);
  });
});
