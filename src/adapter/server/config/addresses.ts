import { MAX_ADDRESSES } from './limits.ts';

/** A host name, an IPv4 address or an IPv6 address in brackets; then a port. */
const ADDRESS = /^(?:[\w.-]{1,253}|\[[\da-fA-F:.]{2,45}\]):(\d{1,5})$/;

function isNodeAddress(value: unknown): value is string {
  if (typeof value !== 'string') return false;
  const port = Number(ADDRESS.exec(value)?.[1] ?? 0);
  return port > 0 && URL.canParse(`ws://${value}`);
}

/** Returns true for 1 to {@link MAX_ADDRESSES} addresses of the form `host:port`. */
export function areNodeAddresses(values: readonly unknown[]): values is readonly string[] {
  return values.length > 0 && values.length <= MAX_ADDRESSES && values.every(isNodeAddress);
}

/** A host name or IP address (IPv6 without brackets), and a port from 1 to {@link MAX_PORT}. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** At least one address, without duplicates. The first is tried first. */
export type HostPorts = readonly [HostPort, ...HostPort[]];

export const MAX_PORT = 65_535;

/** Parses `host:port` or `[::1]:port`, and spells the host as clients send it. Returns undefined if the text is invalid. */
export function parseHostPort(text: string): HostPort | undefined {
  const port = splitHostPort(text)?.port;
  // The pattern also matches hosts that cannot be dialled, such as 10.0.0.256.
  const host = port === undefined ? undefined : canonicalizeHost(text);
  return host === undefined || port === undefined ? undefined : { host, port };
}

/**
 * Like {@link parseHostPort}, for the text of a stranger. It only converts a name to lower case, because the URL parser would decode
 * and normalize it. DNS limits a name to 253 characters.
 */
export function splitHostPort(text: string): HostPort | undefined {
  const [, ipv6, name, digits] = /^(?:(\[[\da-fA-F:.]{2,45}\])|([\w.-]{1,253})):(\d{1,5})$/.exec(text) ?? [];
  const host = ipv6 === undefined ? name?.toLowerCase() : canonicalizeHost(ipv6);
  const port = Number(digits);
  return host === undefined || port < 1 || port > MAX_PORT ? undefined : { host, port };
}

function canonicalizeHost(authority: string): string | undefined {
  const url = `ws://${authority}`;
  return URL.canParse(url) ? new URL(url).hostname.replace(/^\[(.*)\]$/, '$1') : undefined;
}

export function formatHostPort({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Returns true for addresses that only this machine can reach. Does not look up names. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(?:\.\d{1,3}){3}$/.test(host);
}
