import { BlockList, isIP } from 'node:net';
import { parseHostPort } from '../config/addresses.ts';

export type AddressScope = 'loopback' | 'link-local' | 'private' | 'public';

const subnets: Readonly<Record<Exclude<AddressScope, 'public'>, readonly string[]>> = {
  loopback: ['127.0.0.0/8', '::1/128'],
  'link-local': ['169.254.0.0/16', 'fe80::/10'],
  // RFC 1918, RFC 6598 and RFC 4193.
  private: ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', 'fc00::/7'],
};

const familyOf = (host: string): 'ipv4' | 'ipv6' => (isIP(host) === 6 ? 'ipv6' : 'ipv4');

function isWithin(host: string, scope: keyof typeof subnets): boolean {
  const list = new BlockList();
  for (const [network = '', prefix] of subnets[scope].map((subnet) => subnet.split('/'))) {
    list.addSubnet(network, Number(prefix), familyOf(network));
  }
  return list.check(host, familyOf(host));
}

/** A host name counts as public, because it can lead anywhere. */
export function scopeOf(host: string): AddressScope {
  if (isIP(host) === 0) return 'public';
  return (['loopback', 'link-local', 'private'] as const).find((scope) => isWithin(host, scope)) ?? 'public';
}

/**
 * Returns true if a machine at `ownHost` may connect to an address that it has from the network. Otherwise anyone with the invitation
 * could aim it at the internet, or at the services that listen only on its own loopback.
 */
export function mayDial(ownHost: string, address: string): boolean {
  const target = parseHostPort(address);
  if (target === undefined) return false;
  const [own, other] = [scopeOf(ownHost), scopeOf(target.host)];
  return other === own || (other === 'private' && own !== 'loopback');
}
