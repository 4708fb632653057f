// The options by which etcd and Consul make a write conditional or let a key expire. The names are in lower case and without
// separators, because their clients spell them differently: prevExist, prev_exist, prev-exist.
const conditions: ReadonlySet<string> = new Set([
  'cas',
  'acquire',
  'release',
  'prevexist',
  'prevvalue',
  'previndex',
  'ignorevalue',
]);
const expiries: ReadonlySet<string> = new Set(['ttl', 'refresh', 'lease', 'ignorelease']);

/**
 * Returns an error message if the options of a write have a condition or an expiry. A write that ignored them would overwrite or keep a
 * key against the caller's intent. `compareAndSet` is the call that the message recommends.
 */
export function checkWriteOptions(options: unknown, isDelete: boolean, compareAndSet: string): string | undefined {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) return undefined;
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    const plainName = name.toLowerCase().replaceAll(/[-_]/g, '');
    const refusal = `The parameter ${name} is not supported; nothing was changed.`;
    if (expiries.has(plainName)) {
      return `${refusal} Keys do not expire. Store a deadline in the value, and check it when you read the key.`;
    }
    if (!conditions.has(plainName)) continue;
    return isDelete
      ? `${refusal} A delete cannot have a condition. Use ${compareAndSet} to set a value that marks the key as deleted.`
      : `${refusal} For a conditional write, use ${compareAndSet}.`;
  }
  return undefined;
}
