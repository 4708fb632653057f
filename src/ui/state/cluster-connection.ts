import type { AttachedCluster, ClusterSwitcher } from '../../play/control/cluster-switcher.ts';
import type { ClusterControl } from '../../play/control/cluster-control.ts';
import { ClusterError } from '../../play/control/cluster-error.ts';
import type { HostedControl } from '../../play/control/hosted-cluster.ts';
import { loadChunk } from '../../play/control/load-chunk.ts';

interface ClusterConnectionOptions {
  /** The cluster shown first. */
  readonly present:
    { readonly own: ClusterControl } | { readonly real: AttachedCluster } | { readonly file: ClusterControl };
  /** Makes the page's own cluster when it is first needed. */
  readonly createOwn: (() => ClusterControl) | undefined;
  readonly show: (control: ClusterControl, title?: string) => void;
}

/**
 * Switches between the page's own cluster, a real one and an opened file. The own one pauses while another is shown, and then
 * continues.
 */
export class ClusterConnection implements ClusterSwitcher {
  readonly #createOwn: (() => ClusterControl) | undefined;
  readonly #show: (control: ClusterControl, title?: string) => void;
  #own: ClusterControl | undefined;
  #real: AttachedCluster | undefined;
  #file: ClusterControl | undefined;
  #wasPlaying = true;

  constructor({ present, createOwn, show }: ClusterConnectionOptions) {
    this.#createOwn = createOwn;
    this.#show = show;
    if ('real' in present) this.#real = present.real;
    else if ('file' in present) this.#file = present.file;
    else this.#own = present.own;
  }

  get isAttached(): boolean {
    return this.#real !== undefined;
  }

  async attach(address: string, token?: string): Promise<void> {
    const { attachFromPage } = await loadChunk(import('../../play/control/remote/attach-from-page.ts'));
    const next = await attachFromPage(address, token);
    await this.#pauseOwn();
    const [before, file] = [this.#real, this.#file];
    this.#real = next;
    this.#file = undefined;
    this.#show(next);
    await file?.dispose();
    await before?.dispose();
  }

  async detach(): Promise<void> {
    const before = this.#attached;
    this.#real = undefined;
    await this.#showOwn();
    await before.dispose();
  }

  async showFile(recorded: ClusterControl, title?: string): Promise<void> {
    await this.#pauseOwn();
    // Another call can have shown its file meanwhile.
    const before = this.#file;
    this.#file = recorded;
    this.#show(recorded, title);
    await before?.dispose();
  }

  async closeFile(): Promise<void> {
    const before = this.#file;
    if (before === undefined) return;
    this.#file = undefined;
    if (this.#real === undefined) await this.#showOwn();
    else this.#show(this.#real);
    await before.dispose();
  }

  async join(voter: boolean, name?: string): Promise<void> {
    await this.#attached.join(voter, name);
  }

  hosted(): HostedControl {
    return this.#attached.hosted();
  }

  async leave(): Promise<void> {
    await this.#attached.leave();
  }

  /** Does nothing if another cluster is shown, because the own one is paused then. */
  async #pauseOwn(): Promise<void> {
    if (this.#own === undefined || this.#real !== undefined || this.#file !== undefined) return;
    this.#wasPlaying = (await this.#own.status()).clock.playing;
    await this.#own.pause();
  }

  async #showOwn(): Promise<void> {
    this.#own ??= this.#createOwn?.();
    if (this.#own === undefined) throw new ClusterError('This page has no cluster of its own.');
    this.#show(this.#own);
    if (this.#wasPlaying) await this.#own.play({ staysByHand: true });
  }

  /** Nothing that is done in a file or a run beside the real cluster reaches that cluster. */
  get #attached(): AttachedCluster {
    if (this.#real === undefined) throw new ClusterError('This page is not attached to a real cluster.');
    if (this.#file !== undefined) throw new ClusterError('This was not done. Go back to the real cluster first.');
    return this.#real;
  }
}
