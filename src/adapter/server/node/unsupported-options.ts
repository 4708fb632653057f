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
    const plainName = plainNameOf(name);
    if (expiries.has(plainName)) return describeExpiry(name);
    if (conditions.has(plainName)) return describeCondition(name, isDelete, compareAndSet);
  }
  return undefined;
}

export function plainNameOf(name: string): string {
  return name.toLowerCase().replaceAll(/[-_]/g, '');
}

export function describeExpiry(name: string): string {
  return `${refusalOf(name)} Keys do not expire. Store a deadline in the value, and check it when you read the key.`;
}

export function describeCondition(name: string, isDelete: boolean, compareAndSet: string): string {
  return isDelete
    ? `${refusalOf(name)} A delete cannot have a condition. Use ${compareAndSet} to set a value that marks the key as deleted.`
    : `${refusalOf(name)} For a conditional write, use ${compareAndSet}.`;
}

function refusalOf(name: string): string {
  return `The parameter ${name} is not supported; nothing was changed.`;
}
