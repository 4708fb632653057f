import { listed, oneLine } from '../../../core/base/text.ts';
import type { Layout, OwnField } from '../program/layout.ts';
import { quoted } from '../program/protocol.ts';
import { rpcNames } from '../program/rpc.ts';

/** Says in one sentence what the exam has inferred. Undefined if the names were enough. */
export function describeLayout({ messages, entry, hidesNoOps }: Layout): string | undefined {
  const parts = new Set([
    ...messages.flatMap(({ key, kind, fields }) =>
      fields.length === 0 ? [`${oneLine(key)} is ${rpcNames[kind]}`] : fields.map(describeField),
    ),
    ...entry.map(({ name, field }) => `${oneLine(name)} is the ${field} of an entry`),
    ...(hidesNoOps === true ? ['no-ops have no index for the service'] : []),
  ]);
  return parts.size === 0 ? undefined : `Inferred from the messages: ${listed([...parts])}.`;
}

function describeField({ field, name, offset, values, empty, termsIn }: OwnField): string {
  if (termsIn !== undefined) return `${oneLine(name)} is ${field} with their terms in ${oneLine(termsIn)}`;
  if (empty !== undefined) return `${oneLine(name)} is ${field} with ${empty.mark} for an empty log`;
  if (values !== undefined) return `${oneLine(name)} = ${quoted(values.yes[0])} means ${field}`;
  return `${oneLine(name)} is ${field}${offset === undefined ? '' : ' as the service counts'}`;
}
