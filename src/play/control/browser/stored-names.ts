// Every name that the page uses in the browser's storage. Earlier releases stored their data under these names, so none can change.
// docs/internals/browser-storage.md says who writes each, how long it lives, and the order of locking.
import { StoredItem } from './web-storage.ts';

export const databaseNames = {
  check: 'whitewater/check',
  runs: 'whitewater/runs',
  recordings: 'whitewater/recordings',
  journal: (slot: string): string => `whitewater/journal/${slot}`,
  node: (cluster: string, node: string): string => `whitewater/${cluster}/${node}`,
  copy: (cluster: string, node: string): string => `whitewater/${cluster}/${node}/copy`,
  member: (cluster: string, node: string): string => `whitewater-member/${cluster}/${node}`,
  /** Replaces a Web Lock. Its holder answers on the broadcast channel of the same name. */
  lock: (lock: string): string => `${lock}/lock`,
  probe: (lockDatabase: string): string => `${lockDatabase}/probe`,
};

export const lockNames = {
  slot: (slot: string): string => `whitewater/${slot}`,
  reader: (slot: string): string => `whitewater/${slot}/reader`,
  cluster: (cluster: string): string => `whitewater/cluster/${cluster}`,
  recording: (id: string): string => `whitewater/recordings/${id}`,
  member: databaseNames.member,
};

const local = (key: string): StoredItem => new StoredItem('localStorage', key);
const session = (key: string): StoredItem => new StoredItem('sessionStorage', key);

export const webStorage = {
  slot: (kind: string): StoredItem => session(`whitewater/${kind}`),
  clock: (slot: string): StoredItem => local(`whitewater/${slot}/nowUs`),
  slotUser: (slot: string): [StoredItem, StoredItem] => [
    local(`whitewater/${slot}/user`),
    session(`whitewater/${slot}/user`),
  ],
  startsAnew: session('whitewater/starts-anew'),
  savedRun: (slot: string): StoredItem => local(`whitewater.saved-run/${slot}`),
  savedSlot: (slot: string): StoredItem => local(`whitewater.saved-slot/${slot}`),
  deletedRun: (slot: string): StoredItem => local(`whitewater.deleted-run/${slot}`),
  view: session('whitewater.view'),
  playing: session('whitewater.playing'),
  chosenSpeed: session('whitewater.chosen-speed'),

  token: (address: string): StoredItem => session(`whitewater.token.${address}`),
  openedInvitation: session('whitewater.opened-invitation'),
  invitation: local('whitewater.invitation'),
  hostSecret: local('whitewater.host-secret'),
  seats: (cluster: string): StoredItem => local(`whitewater.seats.${cluster}`),
  member: (cluster: string): StoredItem => session(`whitewater.member.${cluster}`),
  askedToJoin: local('whitewater.asked-to-join'),
  deviceName: local('whitewater.device-name'),
  recording: session('whitewater.recording'),
  recordingTail: session('whitewater.recording-tail'),
  recordingKeys: local('whitewater.recording-keys'),

  theme: local('whitewater.theme'),
  size: (track: string): StoredItem => local(`whitewater.size.${track}`),
  tried: local('whitewater.tried'),
  stage: session('whitewater.stage'),
  presenting: session('whitewater.presenting'),
  roundTrips: session('whitewater.round-trips'),
  typedSteps: session('whitewater.typed-steps'),
  chapter: (id: string): StoredItem => local(`whitewater.chapter.${id}`),
  lastChapter: local('whitewater.last-chapter'),
  challenge: (id: string): StoredItem => local(`whitewater.challenge.${id}`),
  practice: (topic: string, seed: number): StoredItem => session(`whitewater.practice-${topic}-${seed}`),
  ownStory: session('whitewater.own-story'),
  buildCode: (draft: string): StoredItem => local(`whitewater.build.${draft}`),
  buildEarlier: (draft: string): StoredItem => local(`whitewater.build.earlier.${draft}`),
  buildShown: local('whitewater.build.shown'),
  buildMistake: local('whitewater.build.mistake'),
  buildRunning: session('whitewater.build.running'),
  lab: session('whitewater.lab'),
  pastes: session('whitewater.pastes'),

  // Only earlier releases wrote these.
  oldLearned: local('whitewater.learned'),
  oldResult: (key: string): StoredItem => local(`whitewater.challenge-result/${key}`),
  oldView: ['link', 'link-run', 'shared-link', 'challenge', 'typed-run', 'left-question'].map((part) =>
    session(`whitewater.${part}`),
  ),
};
