import * as v from 'valibot';
import type { NodeId } from '../../raft/types.ts';
import { whole, yesOrNo } from '../../timeline/events/message-schema.ts';
import { nodeName } from '../../timeline/run/run-schema.ts';

// The roster says which devices run the nodes of a hosted cluster, and where they are. It is not in the Raft log, because machines need
// it to find each other while there is no majority. Each part has one author, so the higher version wins.

/** The first node of the host. A device has the id of its first node. */
export const HOST_ID: NodeId = 'n1';
export const MAX_HOSTED_NODES = 25;
/** Ids are never used again, so the roster also keeps the devices that have left. */
export const MAX_GUESTS = 250;
export const MAX_NAME_LENGTH = 40;

/** Control characters, line breaks, and the marks that reverse the direction of the text around them. */
const UNPRINTABLE = /[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]/gu;

/** Makes any text a name that is safe on a terminal. */
export function cleanName(text: string): string {
  return Array.from(text.replaceAll(UNPRINTABLE, ' ').trim()).slice(0, MAX_NAME_LENGTH).join('').trimEnd();
}

export const deviceName = v.pipe(
  v.string(),
  v.check((name) => name !== '' && cleanName(name) === name, `must have 1 to ${MAX_NAME_LENGTH} printable characters`),
);
/** An IP address and a port. A host name could lead anywhere. */
const address = v.pipe(v.string(), v.regex(/^(?:[\d.]{7,15}|\[[\da-f:.]{2,45}\]):\d{1,5}$/));
export const base64 = v.pipe(v.string(), v.regex(/^[\w-]{0,128}$/));

/** Where a machine is. It signs this with its own key. */
export const placeSchema = v.object({
  id: nodeName,
  name: deviceName,
  /** The address of its parent process. */
  address,
  nodes: v.pipe(v.array(v.object({ id: nodeName, address })), v.maxLength(MAX_HOSTED_NODES)),
  version: whole,
  signature: base64,
});
export type Place = v.InferOutput<typeof placeSchema>;

const guestSchema = v.object({
  id: nodeName,
  name: deviceName,
  /** A tab has none. */
  publicKey: v.exactOptional(base64),
  /** `left`: its join has failed. */
  state: v.picklist(['joining', 'member', 'left']),
});
export type Guest = v.InferOutput<typeof guestSchema>;

/** The devices that the host has admitted, itself first. The host signs it. */
const guestListSchema = v.object({
  guests: v.pipe(v.array(guestSchema), v.maxLength(MAX_GUESTS)),
  isClosed: yesOrNo,
  version: whole,
  signature: base64,
});
export type GuestList = v.InferOutput<typeof guestListSchema>;

export const rosterSchema = v.object({
  list: guestListSchema,
  places: v.pipe(v.array(placeSchema), v.maxLength(MAX_GUESTS)),
  slowMotion: v.object({ isOn: yesOrNo, version: whole }),
});
export type Roster = v.InferOutput<typeof rosterSchema>;

/** Returns true if the part has the signature of the machine with that key. */
export type SignatureCheck = (part: Place | GuestList, publicKey: string | undefined) => boolean;

export function findGuest({ guests }: GuestList, id: NodeId): Guest | undefined {
  return guests.find((guest) => guest.id === id);
}

/** Takes the newer parts of `other`. Returns `own` itself if there are none. */
export function mergeRosters(own: Roster, other: Roster, isSigned: SignatureCheck = () => true): Roster {
  const isListNewer =
    other.list.version > own.list.version && isSigned(other.list, findGuest(own.list, HOST_ID)?.publicKey);
  const list = isListNewer ? other.list : own.list;
  const places = new Map(own.places.map((place) => [place.id, place]));
  let hasNews = isListNewer;
  for (const place of other.places) {
    if (
      place.version <= (places.get(place.id)?.version ?? -1) ||
      !isSigned(place, findGuest(list, place.id)?.publicKey)
    ) {
      continue;
    }
    places.set(place.id, place);
    hasNews = true;
  }
  const rank = ({ isOn, version }: Roster['slowMotion']): number => 2 * version + Number(isOn);
  const slowMotion = rank(other.slowMotion) > rank(own.slowMotion) ? other.slowMotion : own.slowMotion;
  return hasNews || slowMotion !== own.slowMotion ? { list, places: [...places.values()], slowMotion } : own;
}

/** The machines that have not left. */
export function listMachines({ list, places }: Roster): readonly Place[] {
  return places.filter(({ id }) => findGuest(list, id)?.state !== 'left');
}

export function findMachineOf(roster: Roster, node: NodeId): Place | undefined {
  return listMachines(roster).find(({ nodes }) => nodes.some(({ id }) => id === node));
}
