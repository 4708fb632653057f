import { look } from '../../model/step.ts';
import { addressOf, bareAddress, isLoopback, isWildcard, type Member, nameOf } from '../../facts/members.ts';
import { say } from '../../model/phrase.ts';
import type { Trouble } from './trouble.ts';
import { quote, type Spot } from './spots.ts';
import type { LoggedServer } from './logged-server.ts';

/** A machine that is installed again keeps its address, but is a new member. The old one stays in the member list. */
export function takenAddress(server: LoggedServer): readonly Trouble[] {
  const address = server.address?.value;
  if (address === undefined || isLoopback(address) || isWildcard(address)) return [];
  const holder = findHolder(server, bareAddress(address));
  if (holder === undefined) return [];
  const { member, spot } = holder;
  // The address would not tell the two apart.
  const [old, own] = [nameOf({ ...member, address: undefined }), nameOf({ ...server.self, address: undefined })];
  return [
    {
      id: 'address-taken',
      basis: 'seen',
      text: say`The old member ${old} is still in the member list, with the address that ${own} has now: ${addressOf(address)}. The new server can join only after the old member is removed.`,
      lines: quote(spot),
      steps: [look(say`Check that ${old} no longer runs on any machine.`)],
      wayOut: 'takenAddress',
      target: old,
      last: spot,
      isPast: server.hasLeaderAfter(spot),
    },
  ];
}

function findHolder(
  { self, joinList, list }: LoggedServer,
  address: string,
): { readonly member: Member; readonly spot: Spot } | undefined {
  // Unless the server joins, another name can be its own earlier one. An entry without a name is that of the joining server.
  for (const [known, kind] of [
    [joinList, 'name'],
    [self.id === undefined ? undefined : list, 'id'],
  ] as const) {
    const member = known?.entries.find(
      (entry) =>
        bareAddress(entry.address ?? '') === address && entry.member !== self && (entry[kind] ?? address) !== address,
    )?.member;
    if (known !== undefined && member !== undefined) return { member, spot: known.spot };
  }
  return undefined;
}
