import { readFile } from 'node:fs/promises';
import * as v from 'valibot';
import { splitFragment } from '../../attach/token-source.ts';
import { decodeText } from '../../base/decode-text.ts';
import { faultOf } from '../../timeline/run/run-schema.ts';
import { parseHostPort } from '../config/addresses.ts';
import { checkCertificates, checkKey, type TlsCredentials } from '../config/tls-files.ts';
import { describeReadError } from '../system/system-errors.ts';
import { invalidOption } from './store-error.ts';

/** The checked options of a client. */
export interface ClientSettings {
  /** Such as http://127.0.0.1:4101. All have `scheme`. */
  readonly urls: readonly string[];
  readonly scheme: 'http' | 'https';
  readonly token: string | undefined;
  readonly tls: Partial<TlsCredentials>;
  readonly attemptTimeoutMs: number;
  readonly deadlineMs: number;
  readonly retryDelayMs: number;
}

const notATime = 'must be a number of milliseconds from 1 to 86400000';
const time = v.pipe(v.number(notATime), v.minValue(1, notATime), v.maxValue(86_400_000, notATime));
const pem = v.optional(v.union([v.string(), v.instance(Uint8Array)], 'must be the path or the content of a PEM file'));
const tlsSchema = v.strictObject({ ca: pem, cert: pem, key: pem }, 'must be an object');
const optionsSchema = v.strictObject(
  {
    endpoints: v.union([v.string(), v.array(v.string())], 'must be a list of addresses such as 127.0.0.1:4101'),
    // It has a check of its own, because the message must not show it.
    token: v.optional(v.unknown()),
    tls: v.optional(tlsSchema),
    client: v.optional(
      v.strictObject(
        {
          attemptTimeoutMs: v.optional(time, 1_000),
          deadlineMs: v.optional(time, 5_000),
          retryDelayMs: v.optional(time, 20),
        },
        'must be an object',
      ),
      {},
    ),
  },
  'must be an object',
);

/** Rejects with a RaftStoreError if an option is invalid. */
export async function readClientOptions(options: unknown): Promise<ClientSettings> {
  const parsed = v.safeParse(optionsSchema, options);
  if (!parsed.success) throw invalidOption(faultOf(parsed.issues, 'The argument of RaftClient.connect'));
  const { endpoints, token, tls, client } = parsed.output;
  const texts = [endpoints].flat().flatMap((text) => text.match(/[^\s,]+/g) ?? []);
  if (texts.length === 0) throw invalidOption('endpoints needs at least one address, such as 127.0.0.1:4101.');
  const scheme = tls !== undefined || texts.some((text) => /^(?:https|wss):\/\//i.test(text)) ? 'https' : 'http';
  const urls = [...new Set(texts.map((text) => readEndpoint(text.replace(/#.*/, ''), scheme)))];
  const printed = texts
    .map((text) => splitFragment(text.replace(/^[^#]*/, '')).token)
    .find((part) => part !== undefined);
  return {
    urls,
    scheme,
    token: readToken(token) ?? readToken(printed),
    tls: await readTls(tls ?? {}),
    ...client,
  };
}

function readEndpoint(text: string, scheme: ClientSettings['scheme']): string {
  if (/[@?]/.test(text)) throw invalidOption('An endpoint cannot have a user or a query. Give the secret as token.');
  const isBare = parseHostPort(text.replace(/\/$/, '')) !== undefined;
  const whole = isBare ? `${scheme}://${text}` : text.replace(/^ws/i, 'http');
  if (!/^https?:\/\//i.test(whole) || !URL.canParse(whole)) {
    throw invalidOption(`The endpoint ${text} must be host:port, or a URL with http, https, ws or wss.`);
  }
  const { protocol, origin, pathname } = new URL(whole);
  if (protocol !== `${scheme}:`) {
    throw invalidOption(`The endpoint ${text} has no TLS, but tls or another endpoint asks for it.`);
  }
  return origin + pathname.replace(/(?:\/client)?\/?$/, '');
}

/** A token from a file ends with a line break, and one from an unset variable can be empty. */
function readToken(token: unknown = ''): string | undefined {
  if (typeof token !== 'string' || !/^[!-~]*$/.test(token.trim())) {
    throw invalidOption('token must be a string of ASCII characters without spaces.');
  }
  return token.trim() === '' ? undefined : token.trim();
}

async function readTls(given: v.InferOutput<typeof tlsSchema>): Promise<Partial<TlsCredentials>> {
  if ((given.cert === undefined) !== (given.key === undefined)) {
    throw invalidOption('tls needs both cert and key, or neither.');
  }
  const tls: { ca?: string; cert?: string; key?: string } = {};
  for (const name of ['ca', 'cert', 'key'] as const) {
    const source = given[name];
    if (source === undefined) continue;
    const text = await readPem(name, source);
    const problem =
      name === 'key' ? checkKey({ cert: tls.cert ?? '', key: text }, 'tls.cert') : checkCertificates(text);
    if (problem !== undefined) throw invalidOption(`tls.${name} ${problem}.`);
    tls[name] = text;
  }
  return tls;
}

async function readPem(name: string, source: string | Uint8Array): Promise<string> {
  if (typeof source !== 'string') return decodeText(source).text;
  if (source.includes('-----BEGIN ')) return source.trimStart();
  try {
    return decodeText(await readFile(source)).text;
  } catch (error) {
    throw invalidOption(`Invalid tls.${name}: ${describeReadError(source, error)}`);
  }
}
