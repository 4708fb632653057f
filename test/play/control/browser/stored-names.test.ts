import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { databaseNames, lockNames, webStorage } from '../../../../src/play/control/browser/stored-names.ts';
import type { StoredItem } from '../../../../src/play/control/browser/web-storage.ts';

type Name = string | StoredItem;
type Row = Name | readonly Name[] | ((first: never, second: never) => Name | readonly Name[]);

/** The names of a table, with A and B for their variable parts. */
function spell(table: Readonly<Record<string, Row>>): readonly string[] {
  return Object.entries(table).flatMap(([use, row]) =>
    [typeof row === 'function' ? row('A' as never, 'B' as never) : row]
      .flat()
      .map((name) => `${use}: ${typeof name === 'string' ? name : `${name.storage} ${name.key}`}`),
  );
}

it('keeps the names under which earlier releases stored their data', () => {
  expect([databaseNames, lockNames, webStorage].map(spell)).toMatchInlineSnapshot(`
    [
      [
        "check: whitewater/check",
        "runs: whitewater/runs",
        "recordings: whitewater/recordings",
        "journal: whitewater/journal/A",
        "node: whitewater/A/B",
        "copy: whitewater/A/B/copy",
        "member: whitewater-member/A/B",
        "lock: A/lock",
        "probe: A/probe",
      ],
      [
        "slot: whitewater/A",
        "reader: whitewater/A/reader",
        "cluster: whitewater/cluster/A",
        "recording: whitewater/recordings/A",
        "member: whitewater-member/A/B",
      ],
      [
        "slot: sessionStorage whitewater/A",
        "clock: localStorage whitewater/A/nowUs",
        "slotUser: localStorage whitewater/A/user",
        "slotUser: sessionStorage whitewater/A/user",
        "startsAnew: sessionStorage whitewater/starts-anew",
        "savedRun: localStorage whitewater.saved-run/A",
        "savedSlot: localStorage whitewater.saved-slot/A",
        "deletedRun: localStorage whitewater.deleted-run/A",
        "view: sessionStorage whitewater.view",
        "playing: sessionStorage whitewater.playing",
        "chosenSpeed: sessionStorage whitewater.chosen-speed",
        "token: sessionStorage whitewater.token.A",
        "openedInvitation: sessionStorage whitewater.opened-invitation",
        "invitation: localStorage whitewater.invitation",
        "hostSecret: localStorage whitewater.host-secret",
        "seats: localStorage whitewater.seats.A",
        "member: sessionStorage whitewater.member.A",
        "askedToJoin: localStorage whitewater.asked-to-join",
        "deviceName: localStorage whitewater.device-name",
        "recording: sessionStorage whitewater.recording",
        "recordingTail: sessionStorage whitewater.recording-tail",
        "recordingKeys: localStorage whitewater.recording-keys",
        "theme: localStorage whitewater.theme",
        "size: localStorage whitewater.size.A",
        "tried: localStorage whitewater.tried",
        "stage: sessionStorage whitewater.stage",
        "presenting: sessionStorage whitewater.presenting",
        "roundTrips: sessionStorage whitewater.round-trips",
        "typedSteps: sessionStorage whitewater.typed-steps",
        "chapter: localStorage whitewater.chapter.A",
        "lastChapter: localStorage whitewater.last-chapter",
        "challenge: localStorage whitewater.challenge.A",
        "practice: sessionStorage whitewater.practice-A-B",
        "ownStory: sessionStorage whitewater.own-story",
        "buildCode: localStorage whitewater.build.A",
        "buildEarlier: localStorage whitewater.build.earlier.A",
        "buildShown: localStorage whitewater.build.shown",
        "buildMistake: localStorage whitewater.build.mistake",
        "buildRunning: sessionStorage whitewater.build.running",
        "lab: sessionStorage whitewater.lab",
        "pastes: sessionStorage whitewater.pastes",
        "oldLearned: localStorage whitewater.learned",
        "oldResult: localStorage whitewater.challenge-result/A",
        "oldView: sessionStorage whitewater.link",
        "oldView: sessionStorage whitewater.link-run",
        "oldView: sessionStorage whitewater.shared-link",
        "oldView: sessionStorage whitewater.challenge",
        "oldView: sessionStorage whitewater.typed-run",
        "oldView: sessionStorage whitewater.left-question",
      ],
    ]
  `);
});

const root = join(import.meta.dirname, '../../../..');

/** The files of the page and its workers whose code matches. */
function findFiles(pattern: RegExp): readonly string[] {
  const readCode = (path: string): string => readFileSync(join(root, path), 'utf8').replace(/^\s*(\/\/|\/?\*).*/gm, '');
  return globSync(['src/{play,ui,learn,exam/browser}/**/*.{ts,tsx}', 'workers/*.ts'], { cwd: root })
    .filter((path) => pattern.test(readCode(path)))
    .map((path) => basename(path))
    .sort();
}

it('only the table spells a stored name', () => {
  expect(findFiles(/['"`^]whitewater(\\?[./][\w$(\\]|-member)|new StoredItem/)).toEqual(['stored-names.ts']);
});

it('no database, lock or channel is opened by a literal name', () => {
  const opening =
    /\b(createStore|takeLock|BroadcastChannel|deleteDatabase|(indexedDB|factory)\.open|locks\s*\.request)\(\s*['"`]/;
  expect(findFiles(opening)).toEqual([]);
});

it('only the items of the table read and change web storage', () => {
  expect(findFiles(/\.(get|set|remove)Item\(|\b(local|session)Storage[.[]/)).toEqual(['web-storage.ts']);
});
