import * as v from 'valibot';
import { isRecord } from '../../../core/base/guards.ts';
import type { FieldError } from '../../../core/yaml/field-errors.ts';
import { clusterSchema } from './cluster-config.ts';
import { MAX_TEXT_LENGTH, MIN_TOKEN_LENGTH } from './limits.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

const overridingVariables = { token: 'WHITEWATER_TOKEN', peerSecret: 'WHITEWATER_PEER_SECRET' } as const;

const VARIABLE = /^\$\{([a-z_]\w*)\}$/i;
/** Also other syntax of the shell, such as `${NAME:-default}`. As a literal secret it would be easy to guess. */
const SHELL_SYNTAX = /^\$(?:\{.*\}|WHITEWATER_\w+)$/;

interface ExpandedSecrets {
  /** Without the secrets that are overridden or have an error. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** The names of the variables, by field. */
  readonly variables: Readonly<Record<string, string>>;
  readonly errors: readonly FieldError[];
}

/** Replaces the secrets of the form `${NAME}` among the fields of cluster.yml. No error shows a value. */
export function expandSecrets(written: Readonly<Record<string, unknown>>, environment: Environment): ExpandedSecrets {
  const fields = new Map(Object.entries(written));
  const variables: Record<string, string> = {};
  const errors: FieldError[] = [];
  for (const [field, overriding] of Object.entries(overridingVariables)) {
    const text = written[field];
    if (typeof text !== 'string' || !SHELL_SYNTAX.test(text)) continue;
    fields.delete(field);
    const name = VARIABLE.exec(text)?.[1];
    if (name !== undefined) variables[field] = name;
    if ((environment[overriding] ?? '') !== '') continue;
    const read = readVariable(name, environment);
    if ('secret' in read) fields.set(field, read.secret);
    else errors.push({ keys: [field], message: `${field} ${read.problem}.` });
  }
  const { authority } = written;
  const name = isRecord(authority) ? VARIABLE.exec(String(authority['key']))?.[1] : undefined;
  if (isRecord(authority) && name !== undefined) {
    const { key: _, ...rest } = authority;
    const key = environment[name] ?? '';
    variables['authority'] = name;
    fields.set('authority', key === '' ? rest : { ...rest, key });
    const message = `authority.key comes from the variable ${name}, which is empty or not set.`;
    if (key === '') errors.push({ keys: ['authority', 'key'], message });
  }
  return { fields: Object.fromEntries(fields), variables, errors };
}

function readVariable(
  name: string | undefined,
  environment: Environment,
): { readonly secret: string } | { readonly problem: string } {
  if (name === undefined) return { problem: 'can name a variable only as ${NAME}' };
  const secret = environment[name] ?? '';
  const source = `comes from the variable ${name}`;
  if (secret === '') return { problem: `${source}, which is empty or not set` };
  if (v.safeParse(clusterSchema.entries.token, secret).success) return { secret };
  const rule = `${MIN_TOKEN_LENGTH} to ${MAX_TEXT_LENGTH} printable ASCII characters, and no space`;
  return { problem: `${source}, which must have ${rule}` };
}
