import { NoResponseError } from '../../adapter/server/net/http-client.ts';
import { EtcdClient, type EtcdClientOptions, type EtcdMember, isLearnerRefusal, isTemporary } from './etcd-client.ts';

interface GivenMember {
  readonly url: string;
  readonly client: EtcdClient;
  /** Undefined until it has answered. */
  id?: string;
  knowsLeader?: boolean;
  isLearner?: boolean;
}

/** The members at the addresses that a person has given. The addresses that members advertise may be reachable only from other machines. */
export class GivenMembers {
  readonly #members: readonly GivenMember[];

  constructor({ urls, ...access }: EtcdClientOptions) {
    this.#members = urls.map((url) => ({ url, client: new EtcdClient({ urls: [url], ...access }) }));
  }

  /** Whether members answered at first, and none of them knew a leader. */
  get isLeaderless(): boolean {
    return this.identified.length > 0 && !this.#members.some(({ knowsLeader }) => knowsLeader === true);
  }

  /** Stands in for the list of members until a member tells it. */
  get identified(): readonly EtcdMember[] {
    const members = new Map<string, EtcdMember>();
    for (const { id, url, isLearner = false } of this.#members) {
      if (id !== undefined) members.set(id, { ID: id, name: id, peerURLs: [], clientURLs: [url], isLearner });
    }
    return [...members.values()];
  }

  urlOf(member: string): string | undefined {
    return this.#members.find(({ id }) => id === member)?.url;
  }

  /** Asks the members that have not answered yet for their IDs. That needs no login. */
  async identify(): Promise<void> {
    const unknown = this.#members.filter(({ id }) => id === undefined);
    await Promise.all(
      unknown.map(async (member) => Object.assign(member, await member.client.identify().catch(() => undefined))),
    );
  }

  /** Asks one after the other for all members of the cluster. Rejects with the most telling error. */
  async listAll(): Promise<readonly EtcdMember[]> {
    const errors: unknown[] = [];
    const rank = ({ knowsLeader }: GivenMember): number => (knowsLeader === undefined ? 2 : knowsLeader ? 0 : 1);
    for (const member of this.#members.toSorted((one, other) => rank(one) - rank(other))) {
      try {
        return await member.client.members();
      } catch (error) {
        member.isLearner = isLearnerRefusal(error);
        errors.push(error);
      }
    }
    throw (
      errors.find((error) => !isTemporary(error)) ??
      errors.find((error) => !(error instanceof NoResponseError)) ??
      errors.at(-1)
    );
  }

  close(): void {
    for (const { client } of this.#members) client.close();
  }
}
