import type { Server } from '../model/fact.ts';
import { NO_NAME } from '../read/logs/split-log.ts';
import { UNNAMED_SERVER } from '../read/unwrap/remarks.ts';
import { all, type Phrase, say } from '../model/phrase.ts';

/** A server with the names that the lines have for it. `label` is its name in the rest of the report. */
export interface Member {
  id?: string | undefined;
  name?: string | undefined;
  address?: string | undefined;
  label?: string | undefined;
  /** Its name in the history of leaders, which can be that of its file. */
  historyLabel?: string | undefined;
  /** The machine or pod, from the prefix of its lines. */
  host?: string | undefined;
  /** A name of which no line tells the kind. */
  alias?: string | undefined;
}

/** Leaves out the scheme and the path. */
export const bareAddress = (address: string): string =>
  address.includes('/') ? address.replace(/^\w+:\/\/([^/]*).*/, '$1') : address;
export const hostOf = (address: string): string => bareAddress(address).replace(/:\d+$/, '');
export const isLoopback = (address: string): boolean => /^(?:127\.[\d.]+|localhost|\[::1\])$/.test(hostOf(address));
/** An address to listen on, which many servers share. */
export const isWildcard = (address: string): boolean => /^(?:0\.0\.0\.0|\[::\])?(?::\d+)?$/.test(bareAddress(address));

/** Finds out which IDs, names and addresses belong together. Add all of them before the first look-up. */
export class Members {
  readonly #byName = new Map<string, Member>();
  readonly #merged = new Map<Member, Member>();

  add({ id, name, address: url }: Server): void {
    const address = url === undefined || isWildcard(url) ? undefined : bareAddress(url);
    let member: Member | undefined;
    for (const key of [id, name, address]) {
      if (key === undefined) continue;
      const known = this.get(key);
      const ownId = member?.id ?? id;
      // Two servers can have one name or address in turn.
      if (
        member !== undefined &&
        known.id !== undefined &&
        ownId !== undefined &&
        known.id !== ownId &&
        known.id !== key
      ) {
        continue;
      }
      const hasOtherName = key === address && known.name !== undefined && (name ?? known.name) !== known.name;
      if (hasOtherName) continue;
      member ??= known;
      member.id ??= id ?? known.id;
      member.name ??= name ?? known.name;
      member.address ??= address ?? known.address;
      if (known !== member) this.#merged.set(known, member);
    }
  }

  get(name: string): Member {
    const alias = bareAddress(name);
    let member = this.#byName.get(alias);
    if (member === undefined) {
      member = { alias };
      this.#byName.set(alias, member);
    }
    for (let next = this.#merged.get(member); next !== undefined; next = this.#merged.get(next)) member = next;
    return member;
  }

  /** The file of `rabbit@db1` is often named after one half of that. */
  getByLabel(label: string): Member {
    const [only, other] = [...this.#byName.keys()].filter((name) => name.split('@').includes(label));
    return this.get(other === undefined ? (only ?? label) : label);
  }

  find({ id, name, address }: Server): Member | undefined {
    const key = id ?? name ?? (address === undefined || isWildcard(address) ? undefined : address);
    return key === undefined ? undefined : this.get(key);
  }
}

const ID_CHARACTERS = 8;
const HEX_ID = /^[\da-f]{12,}$/;
const UUID = /^[\da-f]{8}-[\da-f-]{27}$/;

export function nameOf({ label, historyLabel, name, host, id, address, alias }: Member): Phrase {
  if ((label ?? alias) === UNNAMED_SERVER) return [UNNAMED_SERVER];
  const aliases = [id, name, (id ?? name) === undefined ? (address ?? alias) : undefined];
  const isId =
    id !== undefined &&
    label !== undefined &&
    HEX_ID.test(id) &&
    (label.startsWith(id) || label === id.slice(0, Math.max(4, label.length)));
  if (label !== undefined && !isId && label !== id && !(label === alias && HEX_ID.test(label))) {
    return [{ kind: 'member', value: label, historyLabel, aliases }];
  }
  const fileName = NO_NAME.test(historyLabel ?? '') ? undefined : historyLabel;
  const value = name ?? host ?? (UUID.test(id ?? '') ? address : undefined) ?? id ?? address ?? alias ?? fileName;
  if (value === undefined) return say`this server`;
  if (HEX_ID.test(value)) return [{ kind: 'member', value: value.slice(0, ID_CHARACTERS), historyLabel, aliases }];
  return [/^\d{1,7}$/.test(value) ? 'server ' : '', { kind: 'member', value, historyLabel, aliases }];
}

/** Returns true if the two have no kind of name in common, so that they can be one server. */
export function canBeSame(one: Member, other: Member): boolean {
  return (
    one === other ||
    (['id', 'name', 'address'] as const).every(
      (kind) =>
        one[kind] === undefined ||
        (other[kind] ?? (other.address === undefined ? other.alias : undefined)) === undefined,
    )
  );
}

export const namesOf = (members: Iterable<Member>): Phrase => all([...members].map(nameOf));
export const addressOf = (address: string): Phrase => [{ kind: 'address', value: bareAddress(address) }];
