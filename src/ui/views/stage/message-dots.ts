import type { AnyMessage } from '../../../core/timeline/events/event.ts';
import type { DrawingContext } from '../../widgets/svg-context.ts';
import type { Point } from './geometry.ts';

/** Returns the dot for a message of a busy cluster: strong for entries, faint for the rest. Undefined if it needs its own mark. */
export function dotOf(
  message: AnyMessage,
  isFaded: boolean,
): { readonly term: number; readonly isFaint: boolean } | undefined {
  if (message.type === 'append-entries') {
    return { term: message.term, isFaint: isFaded || message.entries.length === 0 };
  }
  return message.type === 'append-entries-reply' && message.success ? { term: message.term, isFaint: true } : undefined;
}

/** Collects dots of one size, so that the colour is set once for each term. */
export class Dots {
  readonly #radius: number;
  readonly #alpha: number;
  readonly #byTerm = new Map<number, Point[]>();

  constructor(radius: number, alpha: number) {
    this.#radius = radius;
    this.#alpha = alpha;
  }

  add(term: number, at: Point): void {
    const places = this.#byTerm.get(term);
    if (places === undefined) this.#byTerm.set(term, [at]);
    else places.push(at);
  }

  draw(context: DrawingContext, colorOf: (term: number) => string): void {
    for (const [term, places] of this.#byTerm) {
      context.globalAlpha = this.#alpha;
      context.fillStyle = colorOf(term);
      for (const { x, y } of places) {
        context.beginPath();
        context.arc(x, y, this.#radius, 0, 2 * Math.PI);
        context.fill();
      }
      context.globalAlpha = 1;
    }
  }
}
