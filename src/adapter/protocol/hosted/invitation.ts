import { parseUrl } from '../parse-url.ts';

/** The address of the host's machine, as `host:port`, and the secret that all who are invited share. */
export interface Invitation {
  readonly address: string;
  readonly secret: string;
}

/** 128 random bits in hexadecimal. */
export const SECRET_LENGTH = 32;

/** Browsers send nothing behind the `#` to a server. `hostSecret`, or a code for it, makes it the address of the host's own page. */
export function formatInvitation({ address, secret }: Invitation, hostSecret?: string): string {
  return `http://${address}/#join=${secret}${hostSecret === undefined ? '' : `&host=${hostSecret}`}`;
}

export const CUT_OFF = 'The invitation is incomplete. Copy all of it, with the 32 characters after #join=.';

export function isSecret(text: string): boolean {
  return text.length === SECRET_LENGTH && /^[\da-f]+$/.test(text);
}

const NO_INVITATION =
  'That is not an invitation. whitewater host prints one, such as http://192.168.1.20:4101/#join=….';
const NO_ADDRESS = 'The invitation has no valid address before #join=. Copy all of it, from http:// on.';
const TOO_LONG = 'The invitation has more than 32 characters after #join=. Copy only the link.';
const SEVERAL = 'The text has two different invitations. Copy only the one that you mean.';

/** A line can end anywhere in it. */
const MARK = /#\n?j\n?o\n?i\n?n\n?=\n?/;
/** A host and a port, then the path and the query that some programs add. A query with a link in it belongs to a redirect. */
const LINK_START = /(\[[\da-f:.]+\]|[\da-z][\w.-]*)(?::(\d+))?(?:\/[\w./-]*(?:\?[^\s#:]*)?)?$/;
const MAX_LINK_LENGTH = 500;

/**
 * Finds the invitation in a text, as chat programs, mail programs and shells pass it on. It may be there several times, also shortened as
 * the label of a link. `error` never contains the secret.
 */
export function parseInvitation(text: string): Invitation | { readonly error: string } {
  const parts = unwrap(text).split(MARK);
  if (parts.length === 1) return { error: /(?:\d\.\d+|\]):\d/.test(text) ? CUT_OFF : NO_INVITATION };
  const found = parts.slice(1).flatMap((after, at) => {
    const address = readAddress(parts[at]?.slice(-MAX_LINK_LENGTH) ?? '');
    return address === undefined ? [] : [{ address, secret: readSecret(after) }];
  });
  if (found.length === 0) return { error: NO_ADDRESS };
  const whole = found.find(({ secret }) => isSecret(secret));
  if (whole === undefined) {
    return { error: found.some(({ secret }) => secret.length > SECRET_LENGTH) ? TOO_LONG : CUT_OFF };
  }
  const isOne = found.every(({ address, secret }) => address === whole.address && whole.secret.startsWith(secret));
  return isOne ? whole : { error: SEVERAL };
}

/** Undoes percent signs, backslashes, invisible characters, capitals, and the marks that quote a line. */
function unwrap(text: string): string {
  return text
    .replaceAll(/%(?:25)*([0-7][\da-f])/gi, (_escape, code: string) => String.fromCodePoint(Number.parseInt(code, 16)))
    .replaceAll(/[\\\p{Cf}]/gu, '')
    .split(/[\r\n]+/)
    .map((line) => line.replace(/^[\s>]+/, '').trimEnd())
    .join('\n')
    .toLowerCase();
}

/** Reads the address at the end of a text. */
function readAddress(text: string): string | undefined {
  const unbroken = text.replace(/\/\/[\da-f\s.:/[\]]+$/, (start) => start.replaceAll(/\s/g, ''));
  const [, host = '', port = '80'] = LINK_START.exec(unbroken) ?? [];
  const parsed = parseUrl(`http://${host}:${port}`)?.hostname;
  // The parser would complete the end of an address, such as 1.20, to another one.
  const isWhole = parsed !== undefined && (parsed === host || host.startsWith('['));
  return isWhole && Number(port) > 0 ? `${parsed}:${Number(port)}` : undefined;
}

/** Reads the secret at the start of a text. The next line belongs to it only if it completes it exactly. */
function readSecret(text: string): string {
  const [, first = '', rest = ''] = /^([\da-f]*)(?:\n([\da-z]+))?/.exec(text) ?? [];
  return isSecret(first + rest) ? first + rest : first;
}

export const TRUST_WARNING =
  'Anyone with the invitation can write to, join and break this cluster, and so can anyone on the network path, because the traffic is not encrypted.';

export const JOINS_ONLY = 'A new node comes from another device. Give it the invitation.';
