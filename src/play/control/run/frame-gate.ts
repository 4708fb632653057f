/** The real time without input or news after which the page rests, in milliseconds. */
export const REST_AFTER_MS = 20_000;
/** A resting page draws one of this many frames of a screen with 60 Hz. */
export const RESTING_SPAN = 5;
const RESTING_FRAME_MS = (RESTING_SPAN * 1_000) / 60;

/**
 * Hands out the animation frames of a page. Without a graphics card, drawing heartbeats takes most of a core. So a page that has
 * had no input and no news for a while rests: requests wait here, and are passed on together, so that they share one frame.
 * An embedded page that is out of sight gets no frames at all: its requests wait until it is seen.
 */
class FrameGate {
  readonly #waiting = new Set<() => void>();
  #activeMs = performance.now();
  #openedMs = -Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isInSight = true;

  get isInSight(): boolean {
    return this.#isInSight;
  }

  get isResting(): boolean {
    return performance.now() - this.#activeMs >= REST_AFTER_MS;
  }

  /** Requests an animation frame. Returns a function that cancels the request. */
  readonly request = (callback: FrameRequestCallback): (() => void) => {
    let frame = 0;
    const pass = (): void => {
      frame = requestAnimationFrame(callback);
    };
    if (!this.#isInSight) this.#waiting.add(pass);
    else if (this.isResting) {
      this.#waiting.add(pass);
      this.#timer ??= setTimeout(() => this.#open(), this.#openedMs + RESTING_FRAME_MS - performance.now());
    } else pass();
    return () => {
      this.#waiting.delete(pass);
      cancelAnimationFrame(frame);
    };
  };

  /** A timer that waits for a reader. If it ends out of sight, it begins again when the page is seen. Returns a function that cancels it. */
  delay(callback: () => void, delayMs: number): () => void {
    let timer: ReturnType<typeof setTimeout>;
    const start = (): void => {
      timer = setTimeout(() => (this.#isInSight ? callback() : this.#waiting.add(start)), delayMs);
    };
    start();
    return () => {
      this.#waiting.delete(start);
      clearTimeout(timer);
    };
  }

  setInSight(isInSight: boolean): void {
    this.#isInSight = isInSight;
    this.#activeMs = performance.now();
    this.#open();
  }

  /** Records input or news. A rest ends at once. */
  readonly noteActivity = (): void => {
    this.#activeMs = performance.now();
    if (this.#timer !== undefined) this.#open();
  };

  #open(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (!this.#isInSight) return;
    this.#openedMs = performance.now();
    for (const pass of this.#waiting) pass();
    this.#waiting.clear();
  }
}

/** The clocks and the screens of a page share one gate. */
export const pageGate = new FrameGate();

/** Counts all input to the page as activity. */
export function watchInput(): void {
  for (const type of ['pointermove', 'pointerdown', 'click', 'wheel', 'keydown', 'input', 'focus', 'resize']) {
    addEventListener(type, pageGate.noteActivity, { capture: true, passive: true });
  }
}
