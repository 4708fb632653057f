import type { NodeId } from '../../../../src/core/raft/types.ts';
import type { OpenedPage } from '../../support/browser.ts';
import { openCalmPlayground } from '../calm-page.ts';
import type { Classroom } from './classroom.ts';

declare global {
  var deviceClock: { hold: () => void; release: () => void; step: (ms: number) => void };
}

export interface DrawnNode {
  readonly id: NodeId;
  readonly status: string | undefined;
  readonly membership: string | undefined;
  readonly isUnreachable: boolean;
  readonly term: number;
  readonly commitIndex: number;
}

/** What a person sees. */
export interface Look {
  readonly headline: string;
  readonly cards: readonly string[];
  readonly clock: string;
  readonly nodes: readonly DrawnNode[];
}

/** A phone draws no diagram, which saves processor time. */
const viewport = { width: 430, height: 800 };

/** The host's page, on a device of its own. */
export class LessonPage {
  readonly #room: Classroom;
  readonly #opened: OpenedPage;

  private constructor(room: Classroom, opened: OpenedPage) {
    this.#room = room;
    this.#opened = opened;
  }

  static async open(room: Classroom): Promise<LessonPage> {
    const initScript = `(${String(installClock)})()`;
    return new LessonPage(room, await openCalmPlayground({ path: room.hostPage, viewport, initScript }));
  }

  get errors(): readonly string[] {
    return this.#opened.pageErrors;
  }

  look(): Promise<Look> {
    return this.#opened.page.evaluate(lookAtPage);
  }

  async reopen(): Promise<void> {
    await this.#opened.page.goto('about:blank');
    await this.#opened.page.goto(this.#room.hostPage);
  }

  async revive(node: NodeId): Promise<void> {
    await this.#opened.page.evaluate((id) => whitewater.revive(id), node);
  }

  /** As on a locked phone, nothing runs, and `performance.now()` leaves out the sleep. */
  async sleep(): Promise<void> {
    await this.#opened.page.evaluate(() => deviceClock.hold());
    this.#room.signal('page', 'SIGSTOP');
  }

  async wake(): Promise<void> {
    this.#room.signal('page', 'SIGCONT');
    await this.#opened.page.evaluate(() => deviceClock.release());
  }

  async stepClock(seconds: number): Promise<void> {
    await this.#opened.page.evaluate((ms) => deviceClock.step(ms), seconds * 1_000);
  }
}

/** Runs in the page. */
function installClock(): void {
  const [readMonotonic, readWall] = [performance.now.bind(performance), Date.now.bind(Date)];
  let [lostMs, aheadMs] = [0, 0];
  let heldMs: number | undefined;
  performance.now = () => (heldMs ?? readMonotonic()) - lostMs;
  Date.now = () => readWall() + aheadMs;
  globalThis.deviceClock = {
    hold: () => {
      heldMs = readMonotonic();
    },
    release: () => {
      lostMs += heldMs === undefined ? 0 : readMonotonic() - heldMs;
      heldMs = undefined;
    },
    step: (ms) => {
      aheadMs += ms;
    },
  };
}

/** Runs in the page. It reads only the document, because `whitewater.status()` would bring a stuck picture up to date. */
function lookAtPage(): Look {
  const all = (selector: string): HTMLElement[] =>
    [...document.querySelectorAll<HTMLElement>(selector)].filter((element) => element.checkVisibility());
  return {
    headline: all('.headline h2')[0]?.textContent ?? '',
    cards: all('.hosted-trouble').map(({ textContent }) => textContent),
    clock: all('.clock-state > span')[0]?.textContent ?? '',
    nodes: all('.stage .node[data-node]').map((node) => ({
      id: node.dataset['node'] ?? '',
      status: node.dataset['status'],
      membership: node.dataset['membership'],
      isUnreachable: 'unreachable' in node.dataset,
      term: Number(/\d+/.exec(node.querySelector('.term-badge')?.textContent ?? '')?.[0]),
      commitIndex: Number(/commit index (\d+)/.exec(node.querySelector('desc')?.textContent ?? '')?.[1]),
    })),
  };
}
