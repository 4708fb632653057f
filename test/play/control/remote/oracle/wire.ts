import type { PageFrame } from '../../../../../src/adapter/protocol/attach-protocol.ts';
import { OPEN, type PageSocket } from '../../../../../src/adapter/protocol/page-socket.ts';
import type { Trouble } from './situation.ts';

type Listener = (event: { readonly data: unknown }) => void;

/** The way between the page and one node. */
export interface Route {
  readonly nowMs: () => number;
  readonly drawLatencyMs: () => number;
  readonly troubles: readonly Trouble[];
}

export function findTrouble<Type extends Trouble['type']>(
  { troubles, nowMs }: Route,
  type: Type,
): (Trouble & { readonly type: Type }) | undefined {
  return troubles.find(
    (one): one is Trouble & { readonly type: Type } => one.type === type && one.fromMs <= nowMs() && nowMs() < one.toMs,
  );
}

/** A WebSocket on fake timers. Each direction keeps its order. */
export class Wire implements PageSocket {
  readyState = 0;
  onFrame: (frame: PageFrame) => void = () => undefined;
  onClose: () => void = () => undefined;
  readonly #route: Route;
  readonly #listeners: { readonly type: string; readonly listener: Listener }[] = [];
  readonly #arrivalMs = { page: 0, node: 0 };

  constructor(route: Route) {
    this.#route = route;
  }

  addEventListener(type: string, listener: Listener): void {
    this.#listeners.push({ type, listener });
  }

  send(text: string): void {
    this.toNode(() => this.onFrame(JSON.parse(text) as PageFrame));
  }

  close(): void {
    this.readyState = 3;
    this.toNode(() => this.onClose());
  }

  toNode(arrive: () => void): void {
    this.#carry('node', 0, arrive);
  }

  toPage(type: 'open' | 'message' | 'close', data?: string): void {
    const lateMs = type === 'open' ? 0 : (findTrouble(this.#route, 'late')?.byMs ?? 0);
    this.#carry('page', lateMs, () => {
      if (this.readyState > OPEN) return;
      this.readyState = type === 'close' ? 3 : OPEN;
      for (const one of this.#listeners) if (one.type === type) one.listener({ data });
    });
  }

  #carry(to: 'page' | 'node', lateMs: number, arrive: () => void): void {
    const nowMs = this.#route.nowMs();
    const leavesMs = findTrouble(this.#route, 'silent')?.toMs ?? nowMs;
    this.#arrivalMs[to] = Math.max(this.#arrivalMs[to], leavesMs + lateMs + this.#route.drawLatencyMs());
    setTimeout(arrive, this.#arrivalMs[to] - nowMs);
  }
}
