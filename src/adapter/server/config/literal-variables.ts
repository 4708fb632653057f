import { isRecord } from '../../../core/base/guards.ts';
import type { FieldError } from '../../../core/yaml/field-errors.ts';
import type { Environment } from './secret-variables.ts';

/** Variables of sh, make, PowerShell, cmd and templates. A random secret can have `$` or `%`, so these alone are not enough. */
const VARIABLE_FORMS: readonly RegExp[] = [
  /\$[{(][a-z_]|\$env:|\{\{.+\}\}|^\{\$\w+\}$/i,
  /(?:^|[-_./\\])(?:\$[a-z_]\w*|%[a-z_]\w*%)(?:$|[-./\\])/i,
  /\$[A-Z_][A-Z\d_]{2,}\b|%[A-Z_][A-Z\d_]{2,}%/,
];

const textFields = [
  { keys: ['token'], overriding: 'WHITEWATER_TOKEN', isSecret: true },
  { keys: ['peerSecret'], overriding: 'WHITEWATER_PEER_SECRET', isSecret: true },
  { keys: ['cluster'], overriding: 'WHITEWATER_CLUSTER', isSecret: false },
  { keys: ['data'], overriding: 'WHITEWATER_DATA', isSecret: false },
  { keys: ['tls', 'cert'], overriding: 'WHITEWATER_TLS_CERT', isSecret: false },
  { keys: ['tls', 'key'], overriding: 'WHITEWATER_TLS_KEY', isSecret: false },
  { keys: ['tls', 'ca'], overriding: 'WHITEWATER_TLS_CA', isSecret: false },
];

/**
 * Finds the fields of cluster.yml that look like a variable, but are not among the `expanded` ones. They get only a warning, because
 * a cluster may already run with such a secret or folder. No warning shows a value.
 */
export function findLiteralVariables(
  written: unknown,
  expanded: readonly string[],
  environment: Environment,
): readonly FieldError[] {
  return textFields.flatMap(({ keys, overriding, isSecret }) => {
    const field = keys.join('.');
    if (expanded.includes(field) || (environment[overriding] ?? '') !== '') return [];
    const text = keys.reduce<unknown>((value, key) => (isRecord(value) ? value[key] : undefined), written);
    if (typeof text !== 'string' || !VARIABLE_FORMS.some((form) => form.test(text))) return [];
    const outcome = isSecret
      ? 'the text in the file is itself the secret. To use a variable, write ${NAME} as the whole value.'
      : `is used as it is written. To take it from the environment, set ${overriding}.`;
    const caution = field === 'data' ? ' Stop the node and move its data before you change the folder.' : '';
    return [{ keys, message: `${field} seems to name a variable, but ${outcome}${caution}` }];
  });
}
