export const COMMAND_MS = 90_000;

export interface Viewport {
  readonly width: number;
  readonly height: number;
}

/** An input source with its actions, as in https://www.w3.org/TR/webdriver2/#actions */
export interface InputSource {
  readonly type: 'pointer' | 'key';
  readonly id: string;
  readonly actions: readonly InputAction[];
}

export type InputAction =
  | { readonly type: 'pointerMove'; readonly x: number; readonly y: number }
  | { readonly type: 'pointerDown' | 'pointerUp'; readonly button: 0 }
  | { readonly type: 'keyDown' | 'keyUp'; readonly value: string };

/** One tab of an installed browser. Playwright drives only its own builds of Firefox and WebKit. */
export interface Driver {
  open(url: string): Promise<unknown>;
  reload(): Promise<unknown>;
  /** Awaits the expression in the page. Its value travels as JSON, and undefined becomes null. */
  evaluate(expression: string): Promise<unknown>;
  /** Real input. */
  perform(source: InputSource): Promise<unknown>;
}

/** A browser with a fresh profile. */
export interface DrivenBrowser {
  /** The tab has a window of its own, so that all tabs get frames. Do not use two tabs at the same time. */
  openTab(viewport: Viewport): Promise<Driver>;
  close(): Promise<void>;
}

/** Rejects if the command takes too long, because a driver can hang without any error. */
export async function limitTime<Result>(name: string, command: Promise<Result>): Promise<Result> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new Error(`The browser has not answered ${name} for ${COMMAND_MS} ms.`)),
      COMMAND_MS,
    );
  });
  return Promise.race([command, limit]).finally(() => clearTimeout(timer));
}

export const ENTER = '\uE007';

export const asJson = (expression: string): string => `(async () => JSON.stringify((await (${expression})) ?? null))()`;

export function moveMouse(driver: Driver, actions: readonly InputAction[]): Promise<unknown> {
  return driver.perform({ type: 'pointer', id: 'mouse', actions });
}

export async function clickAt(driver: Driver, x: number, y: number): Promise<void> {
  await moveMouse(driver, [
    { type: 'pointerMove', x, y },
    { type: 'pointerDown', button: 0 },
    { type: 'pointerUp', button: 0 },
  ]);
}

export async function typeKeys(driver: Driver, keys: string): Promise<void> {
  const actions = keys.split('').flatMap((value) => (['keyDown', 'keyUp'] as const).map((type) => ({ type, value })));
  await driver.perform({ type: 'key', id: 'keyboard', actions });
}
