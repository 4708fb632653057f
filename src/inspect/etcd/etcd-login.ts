export interface EtcdUser {
  readonly name: string;
  readonly password: string;
}

/** The token of a user. The clients of all members share it, because each login appends an entry to the log, and learners refuse logins. */
export class EtcdLogin {
  /** Undefined if the person has named none. */
  readonly user: EtcdUser | undefined;
  readonly #isPossible: () => boolean;
  #token: string | undefined;
  #running: Promise<string> | undefined;

  /** `isPossible` returns false while the cluster has no leader, because a login would only time out. */
  constructor(user: EtcdUser | undefined, isPossible = (): boolean => true) {
    this.user = user;
    this.#isPossible = isPossible;
  }

  /** Returns the token, and logs in with `authenticate` if there is none. Undefined without a user, and while no login is possible. */
  async getToken(authenticate: (user: EtcdUser) => Promise<string>): Promise<string | undefined> {
    // A login through another member can fail where one through this member works.
    if (this.#running !== undefined) await this.#running.catch(() => undefined);
    if (this.#token !== undefined || this.user === undefined || !this.#isPossible()) return this.#token;
    const running = authenticate(this.user);
    this.#running = running;
    try {
      this.#token = await running;
      return this.#token;
    } finally {
      if (this.#running === running) this.#running = undefined;
    }
  }

  /** Forgets a token that etcd has rejected, unless there is a newer one. */
  forget(token: string): void {
    if (this.#token === token) this.#token = undefined;
  }
}
