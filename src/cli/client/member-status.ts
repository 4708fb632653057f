import {
  CommandError,
  connect,
  type ConnectionFlags,
  fetchStatus,
  type Member,
  type NodeState,
  UnauthorizedError,
  withMember,
} from './connection.ts';

/** A frozen member must not delay the status of the others for long. */
export const STATUS_TIMEOUT_MS = 3_000;

/** The state of a member, or why it is unknown. */
type MemberStatus = NodeState | { readonly role: 'unreachable' | 'unauthorized' };

export async function fetchMemberStatus(flags: ConnectionFlags, member: Member): Promise<MemberStatus> {
  try {
    if (member.addresses.length > 0) return await withMember(flags, member, fetchStatus, STATUS_TIMEOUT_MS);
    // A member without an address may run in a tab.
    const client = await connect(flags, undefined, STATUS_TIMEOUT_MS);
    return await fetchStatus(client, member.node).finally(() => client.close());
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return { role: error instanceof UnauthorizedError ? 'unauthorized' : 'unreachable' };
  }
}

export function stateOf(status: MemberStatus | undefined): NodeState | undefined {
  return status !== undefined && 'id' in status ? status : undefined;
}
