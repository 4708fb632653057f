import { closestWord } from '../../../core/base/closest-word.ts';
import { checkWriteOptions, describeCondition, describeExpiry, plainNameOf } from '../node/unsupported-options.ts';
import { invalidArgument } from './store-error.ts';

type MethodWithOptions = 'keys' | 'set' | 'delete' | 'append' | 'cas';

const MAX_WARNINGS = 100;
const CAS = 'cas(key, expected, value)';
const RANGE_FIELDS = ['prefix', 'after', 'limit'];

// Plain names of options in the clients of etcd, Consul, Redis, LevelDB and similar stores.
const BOUND = /^(?:(?:start|end|from|to)(?:key|at|after|before)?|begin|before|[gl]te?|range(?:end)?)$/;
const PATTERN = /^(?:(?:key|with)prefix|(?:starts|begins|ends)with|suffix|match|pattern|glob|regexp?|filter)$/;
const PAGE = /^(?:key|offset|skip|cursor|page(?:size)?|count|take|max(?:keys|results)?|reverse|separator|delimiter)$/;
const SUBTREE = /^(?:recurse|recursive|all)$/;
const CONDITION =
  /^(?:[nx]x|condition|expect(?:ed)?(?:value)?|(?:only)?if(?:(?:not)?exists?|absent|(?:none)?match|eq))$/;
const EXPIRY = /^(?:[ep]x(?:at)?|ttl(?:ms|seconds)|expir(?:es?|y|ation)(?:in|at|ttl)?)$/;

/**
 * Judges the options that a method does not have, which a program in JavaScript can pass. One is refused only if ignoring it would
 * change which keys are listed, written or deleted. Any other gets one warning, so that a program that passes it keeps working.
 */
export class ExtraOptions {
  readonly #warned = new Set<string>();

  /** Throws a RaftStoreError if an option is refused. */
  check(method: MethodWithOptions, given: unknown): void {
    // Some clients of Redis take words: set(key, value, 'NX').
    const options =
      method === 'set' && typeof given === 'string' && /^[nxep]x$/i.test(given) ? { [given]: true } : given;
    if (typeof options !== 'object' || options === null || Array.isArray(options)) return;
    const extra = Object.entries(options).filter(
      ([name, value]) => value !== undefined && !(method === 'keys' && RANGE_FIELDS.includes(name)),
    );
    for (const [name, value] of extra) {
      const refusal =
        method === 'keys' ? checkListOption(name, value) : checkWriteOption(name, value, method === 'delete');
      if (refusal !== undefined) throw invalidArgument(refusal);
    }
    for (const [name] of extra) this.#warnOnce(`Whitewater ignores the option ${name} of ${method}().`);
  }

  #warnOnce(message: string): void {
    if (this.#warned.has(message) || this.#warned.size >= MAX_WARNINGS) return;
    this.#warned.add(message);
    process.emitWarning(message, { code: 'WHITEWATER_IGNORED_OPTION' });
  }
}

function checkListOption(name: string, value: unknown): string | undefined {
  const plainName = plainNameOf(name);
  if (isOff(value) || value === '' || (value === 0 && /^(?:offset|skip|cursor)$/.test(plainName))) return undefined;
  const refusal = `keys() has no option ${name}.`;
  if ([BOUND, PATTERN, PAGE].some((names) => names.test(plainName))) return `${refusal} Use prefix, after and limit.`;
  const meant = closestWord(plainName, RANGE_FIELDS);
  return meant === undefined ? undefined : `${refusal} Did you mean ${meant}?`;
}

function checkWriteOption(name: string, value: unknown, isDelete: boolean): string | undefined {
  const refusal = checkWriteOptions({ [name]: value }, isDelete, CAS);
  if (refusal !== undefined) return refusal;
  const plainName = plainNameOf(name);
  if (plainName === 'overwrite' && value === false) return describeCondition(name, isDelete, CAS);
  if (isOff(value)) return undefined;
  if (value instanceof AbortSignal && value.aborted) return 'The signal is already aborted; nothing was changed.';
  if (CONDITION.test(plainName)) return describeCondition(name, isDelete, CAS);
  if (!isDelete) return EXPIRY.test(plainName) ? describeExpiry(name) : undefined;
  const isRange = [BOUND, PATTERN, SUBTREE].some((names) => names.test(plainName));
  return isRange || closestWord(plainName, ['prefix']) !== undefined
    ? `delete() has no option ${name}; nothing was changed. List the keys with keys({ prefix }), and delete each.`
    : undefined;
}

function isOff(value: unknown): boolean {
  return value === false || value === null;
}
