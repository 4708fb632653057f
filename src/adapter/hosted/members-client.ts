import * as v from 'valibot';
import type { MachineMesh } from '../protocol/hosted/machine-mesh.ts';
import type { MachineState } from '../protocol/hosted/machine-protocol.ts';
import { listMachines, type Place, type Roster } from '../protocol/hosted/roster.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { mayDial } from '../protocol/hosted/address-scope.ts';
import { parseHostPort } from '../server/config/addresses.ts';
import { HttpClient, type HttpRequest, type HttpResponse } from '../server/net/http-client.ts';
import { leavesOutcomeUnknown, problemUri } from '../server/net/problem.ts';
import type { SavedMachine } from './machine-folder.ts';

const TIMEOUT_MS = 4_000;

const membersSchema = v.object({
  leader: v.nullable(v.string()),
  members: v.array(v.object({ node: v.string(), role: v.string() })),
});
const problemSchema = v.object({ type: v.string(), detail: v.string(), reason: v.optional(v.string()) });

/** What a parent process knows of its cluster. */
export interface MemberMachine {
  readonly saved: SavedMachine;
  readonly roster: Roster;
  readonly secret: string;
  readonly place: Place | undefined;
  readonly mesh: MachineMesh;
  state(): Pick<MachineState, 'processes'>;
  merge(other: Roster): void;
}

export interface Members {
  readonly hasLeader: boolean;
  /** `voter`, `learner`, `joining` or `leaving`, by node. */
  readonly roles: ReadonlyMap<NodeId, string>;
}

/** Why the cluster has not changed its members. `isBusy`: another change is in progress. */
export interface ChangeRefusal {
  readonly detail: string;
  readonly isBusy: boolean;
  readonly isNoMember: boolean;
  /** The leader may have begun the change all the same. */
  readonly isUncertain: boolean;
}

/** Reads and changes the members through the HTTP API of any node of the cluster, those of this machine first. */
export class MembersClient {
  readonly #machine: MemberMachine;

  constructor(machine: MemberMachine) {
    this.#machine = machine;
  }

  /** Undefined if no node answers. */
  async read(): Promise<Members | undefined> {
    const response = await this.#send({ method: 'GET', path: '/members' });
    const parsed = parseBody(membersSchema, response);
    return (
      parsed && {
        hasLeader: parsed.leader !== null,
        roles: new Map(parsed.members.map(({ node, role }) => [node, role])),
      }
    );
  }

  add(node: NodeId, role: 'voter' | 'learner'): Promise<ChangeRefusal | undefined> {
    return this.#change({ method: 'POST', path: '/members', body: JSON.stringify({ node, role }) });
  }

  remove(node: NodeId): Promise<ChangeRefusal | undefined> {
    return this.#change({ method: 'DELETE', path: `/members/${node}` });
  }

  async #change(request: HttpRequest): Promise<ChangeRefusal | undefined> {
    const response = await this.#send(request);
    if (response?.status === 202) return undefined;
    const { detail = 'No node of the cluster answers.', reason, type } = parseBody(problemSchema, response) ?? {};
    return {
      detail,
      isBusy: reason === 'change-pending',
      isNoMember: type === problemUri('no-such-member'),
      isUncertain: response === undefined || type === undefined || leavesOutcomeUnknown(response),
    };
  }

  async #send(request: HttpRequest): Promise<HttpResponse | undefined> {
    const { roster, secret, mesh, saved, place } = this.#machine;
    const ownHost = parseHostPort(place?.address ?? '')?.host ?? '';
    // The request contains the secret, so it goes only to nodes whose parents have proved it and say that they run.
    const states = [this.#machine.state(), ...mesh.connections.flatMap(({ state }) => state ?? [])];
    const running = states.flatMap(({ processes }) =>
      processes.flatMap(({ node, status }) => (status === 'up' ? [node] : [])),
    );
    const urls = listMachines(roster)
      .filter(
        ({ id }) => id === saved.id || roster.list.guests.some((guest) => guest.id === id && guest.state !== 'joining'),
      )
      .flatMap(({ nodes }) => nodes)
      .filter(({ id, address }) => running.includes(id) && mayDial(ownHost, address))
      .map(({ address }) => `http://${address}`);
    const client = new HttpClient({
      urls,
      token: secret,
      timeoutMs: TIMEOUT_MS,
      keepAlive: false,
      prefersReadyNode: true,
    });
    return client
      .send(request)
      .catch(() => undefined)
      .finally(() => client.close());
  }
}

/** Undefined without a response that fits the schema. */
export function parseBody<Output>(
  schema: v.GenericSchema<unknown, Output>,
  response: HttpResponse | undefined,
): Output | undefined {
  try {
    return v.parse(schema, JSON.parse(response?.body ?? ''));
  } catch {
    return undefined;
  }
}
