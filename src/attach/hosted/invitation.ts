import { parseUrl } from '../parse-url.ts';

/** The address of the host's machine, as `host:port`, and the secret that all who are invited share. */
export interface Invitation {
  readonly address: string;
  readonly secret: string;
}

/** 128 random bits in hexadecimal. */
export const SECRET_LENGTH = 32;

/** Browsers send nothing behind the `#` to a server. `hostSecret` makes it the address of the host's own page. */
export function formatInvitation({ address, secret }: Invitation, hostSecret?: string): string {
  return `http://${address}/#join=${secret}${hostSecret === undefined ? '' : `&host=${hostSecret}`}`;
}

export const CUT_OFF = 'The invitation is incomplete. Copy all of it, with the 32 characters after #join=.';

export function isSecret(text: string): boolean {
  return text.length === SECRET_LENGTH && /^[\da-f]+$/.test(text);
}

/** Also takes the whole line `whitewater join '…'`. `error` never contains the secret. */
export function parseInvitation(text: string): Invitation | { readonly error: string } {
  const link = text
    .trim()
    .replace(/^whitewater\s+join\s+/, '')
    .replaceAll(/^['"‘“<]|['"’”>]$/g, '');
  const candidate = link.includes('://') ? link : `http://${link}`;
  const url = parseUrl(candidate);
  if (url?.protocol !== 'http:') {
    return {
      error: 'That is not an invitation. whitewater host prints one, such as http://192.168.1.20:4101/#join=….',
    };
  }
  const secret = new URLSearchParams(url.hash.slice(1)).get('join') ?? '';
  return isSecret(secret)
    ? { address: `${url.hostname}:${url.port === '' ? 80 : url.port}`, secret }
    : { error: CUT_OFF };
}

export const TRUST_WARNING =
  'Anyone with the invitation can write to, join and break this cluster, and so can anyone on the network path, because the traffic is not encrypted.';

export const JOINS_ONLY = 'A new node comes from another device. Give it the invitation.';
