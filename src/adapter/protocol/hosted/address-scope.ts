import { parseUrl } from '../parse-url.ts';

export type AddressScope = 'loopback' | 'link-local' | 'private' | 'public';

/** The host serves its own page here too. `localhost` would be another origin, and needs both IP versions. */
export const LOCAL_PAGE_HOST = '127.0.0.1';

/** For addresses as {@link spellIp} returns them. */
const scopes: readonly (readonly [AddressScope, RegExp])[] = [
  ['loopback', /^127\.|^::1$/],
  ['link-local', /^169\.254\.|^fe[89ab]\w:/],
  // RFC 1918, RFC 6598 and RFC 4193.
  ['private', /^10\.|^172\.(?:1[6-9]|2\d|3[01])\.|^192\.168\./],
  ['private', /^100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7])\./],
  ['private', /^f[cd]\w\w:/],
];

/** Unspecified, multicast and reserved addresses. A connection to an unspecified one reaches the caller's own loopback. */
const NO_MACHINE = /^(?:0|22[4-9]|2[3-5]\d)\.|^::(?!1$)|^ff\w\w:/;

/** Returns the canonical spelling, or undefined if the host is no IP address. An IPv4 address that is mapped to IPv6 becomes IPv4. */
function spellIp(host: string): string | undefined {
  // Programs disagree about other spellings, such as 010.0.0.1.
  if (/^\d+(?:\.\d+){3}$/.test(host)) return parseUrl(`ws://${host}`)?.hostname === host ? host : undefined;
  const ip = parseUrl(`ws://[${host.replace(/%.*/, '')}]`)?.hostname.slice(1, -1);
  const mapped = /^::ffff:(\w+):(\w+)$/.exec(ip ?? '')?.slice(1);
  return mapped === undefined
    ? ip
    : parseUrl(`ws://0x${mapped.map((group) => group.padStart(4, '0')).join('')}`)?.hostname;
}

/** A host name counts as public, because it can lead anywhere. */
export function scopeOf(host: string): AddressScope {
  const ip = spellIp(host) ?? '';
  return scopes.find(([, pattern]) => pattern.test(ip))?.[0] ?? 'public';
}

/** Returns the IP address in `ip:port`, or undefined if no machine can have that address and port. */
export function machineIpOf(address: string): string | undefined {
  const [, ipv4, ipv6, port] = /^(?:([\d.]+)|\[([\da-f.]*:[\da-f:.]+)\]):(\d{1,5})$/i.exec(address) ?? [];
  const ip = Number(port) >= 1 && Number(port) <= 65_535 ? spellIp(ipv4 ?? ipv6 ?? '') : undefined;
  return ip === undefined || NO_MACHINE.test(ip) ? undefined : ip;
}

/**
 * Returns true if a machine at `ownHost`, or a page that it serves, may connect to an address that it has from the network. Otherwise
 * anyone with the invitation could aim it at the internet, or at the services that listen only on its own loopback.
 */
export function mayDial(ownHost: string, address: string): boolean {
  const target = machineIpOf(address);
  if (target === undefined) return false;
  const [own, other] = [scopeOf(ownHost), scopeOf(target)];
  return other === own || (other === 'private' && own !== 'loopback');
}
