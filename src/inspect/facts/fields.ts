import type { NetworkReason } from '../model/fact.ts';
import { machineReasonIn } from './machine-errors.ts';
import { lacksSocket } from './open-files.ts';

const fieldPatterns = new Map<string, RegExp>();

/** Reads `"key":"value"`, `"key":12`, `key="value"` or `key=value`. A value can be cut off. Undefined if it is missing or empty. */
export function fieldIn(text: string, key: string): string | undefined {
  let pattern = fieldPatterns.get(key);
  if (pattern === undefined) {
    const name = key.replaceAll(/[^\w-]/g, String.raw`\$&`);
    pattern = new RegExp(String.raw`(?:"${name}" ?: ?|(?<![\w.-])${name}=)(?:"((?:[^"\\]|\\.)*)|([^\s,}"]*))`);
    fieldPatterns.set(key, pattern);
  }
  const match = pattern.exec(text);
  const value = match?.[1] ?? match?.[2];
  return value === '' ? undefined : value;
}

/** Reads a field that is a whole number. */
export function numberIn(text: string, key: string): number | undefined {
  const digits = /^\d+/.exec(fieldIn(text, key) ?? '')?.[0];
  return digits === undefined ? undefined : Number(digits);
}

const unitsMs: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1, µs: 1e-3, ns: 1e-6 };

/** Reads a duration as Go writes it, such as `1m2.5s`. Undefined if it is something else. */
export function durationMs(text: string | undefined): number | undefined {
  if (text === undefined || !/^-?(?:\d+(?:\.\d+)?(?:h|ms|m|s|µs|ns))+$/.test(text)) return undefined;
  let ms = 0;
  for (const [, number, unit = ''] of text.matchAll(/([\d.]+)(h|ms|m|s|µs|ns)/g)) {
    ms += Number(number) * (unitsMs[unit] ?? 0);
  }
  return ms;
}

/** The first that matches counts: a look-up or a handshake can time out, too. */
const networkErrors: readonly (readonly [NetworkReason, RegExp])[] = [
  ['other-cluster', /cluster ?ID mismatch|INCONSISTENT_CLUSTER_ID/i],
  [
    'dns',
    /no such host|\blookup \S+(?: on |: )|UnknownHost|UnresolvedAddress|name resolution|service not known|host not found/i,
  ],
  ['tls', /x509: |\btls: |bad certificate|SSLHandshake|SslAuthentication|SSL handshake|certificate verify failed/i],
  ['refused', /connection refused|actively refused|ECONNREFUSED/i],
  ['no-route', /no route to host|NoRouteToHost|(?:network|host) is (?:unreachable|down)|E(?:HOST|NET)UNREACH/i],
  [
    'timeout',
    /(?:i\/o|handshake|connect|connection|setup|request) timeout|timed out|deadline (?:exceeded|reached)|Timeout(?:Exception| exceeded)|ETIMEDOUT/i,
  ],
  [
    'closed',
    /\bEOF|end of file|connection (?:reset|closed)|broken pipe|closed network connection|forcibly closed|disconnected/i,
  ],
];

/** Classifies the network error in a line, as Go, Java and C word it. */
export function networkReasonIn(text: string): NetworkReason {
  // A look-up needs a socket too.
  if (lacksSocket(text)) return 'open-files';
  return machineReasonIn(text) ?? networkErrors.find(([, pattern]) => pattern.test(text))?.[0] ?? 'unknown';
}
