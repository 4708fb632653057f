import * as v from 'valibot';
import { CommandError, membersSchema, parseBody, requireSuccess, sendRequest } from './connection.ts';
import { EXIT } from '../terminal/terminal.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { HttpClient } from '../../adapter/server/net/http-client.ts';

/** A node to add to the cluster. */
interface NewMember {
  readonly node: NodeId;
  readonly voter: boolean;
  /** Undefined: the node announces its addresses itself. */
  readonly addresses?: readonly string[] | undefined;
  readonly force?: boolean;
}

/**
 * Adds a node to the cluster. If `whitewater cluster` runs the nodes and no addresses are given, starts the node's process first.
 * `hasAddress`: the cluster knows an address of the node.
 */
export async function addMember(
  client: HttpClient,
  { node, voter, addresses, force = false }: NewMember,
): Promise<{ readonly wasStarted: boolean; readonly hasAddress: boolean; readonly members: unknown }> {
  const wasStarted = addresses === undefined && (await startProcess(client, node));
  const address = addresses?.length === 1 ? addresses[0] : addresses;
  const body = JSON.stringify({ node, role: voter ? 'voter' : 'learner', address });
  try {
    const response = await requireSuccess(client, {
      method: 'POST',
      path: `/members${force ? '?force=true' : ''}`,
      body,
    });
    const added = parseBody(membersSchema, response.body).members.find((member) => member.node === node);
    const members = parseBody(v.unknown(), response.body);
    return { wasStarted, hasAddress: wasStarted || added?.address !== '', members };
  } catch (error) {
    if (!wasStarted || !(error instanceof CommandError) || error.code !== EXIT.no) throw error;
    throw new CommandError(`Started ${node}, but could not add it: ${error.message}`, EXIT.no);
  }
}

const processesSchema = v.object({
  processes: v.array(v.object({ node: v.string(), status: v.picklist(['up', 'paused', 'down']) })),
});

/** Starts the process of a node. Returns false if it already runs, or if no supervisor runs the nodes. */
async function startProcess(client: HttpClient, node: NodeId): Promise<boolean> {
  const response = await sendRequest(client, { method: 'GET', path: '/processes' });
  if (response.status !== 200) return false;
  const { processes } = parseBody(processesSchema, response.body);
  const status = processes.find((process) => process.node === node)?.status;
  if (status === 'up' || status === 'paused') return false;
  const verb = status === undefined ? 'start' : 'revive';
  await requireSuccess(client, { method: 'POST', path: `/processes/${encodeURIComponent(node)}/${verb}` });
  return true;
}
