export interface Viewport {
  readonly width: number;
  readonly height: number;
}

/** One tab of an installed browser with a fresh profile. Playwright drives only its own builds of Firefox and WebKit. */
export interface Driver {
  open(url: string): Promise<unknown>;
  reload(): Promise<unknown>;
  /** Awaits the expression in the page. Its value travels as JSON, and undefined becomes null. */
  evaluate(expression: string): Promise<unknown>;
  /** Real input: one source with its actions, as in https://www.w3.org/TR/webdriver2/#actions */
  perform(source: object): Promise<unknown>;
  close(): Promise<void>;
}

export const ENTER = '\uE007';

export const asJson = (expression: string): string => `(async () => JSON.stringify((await (${expression})) ?? null))()`;

export async function clickAt(driver: Driver, x: number, y: number): Promise<void> {
  const actions = [
    { type: 'pointerMove', x, y },
    { type: 'pointerDown', button: 0 },
    { type: 'pointerUp', button: 0 },
  ];
  await driver.perform({ type: 'pointer', id: 'mouse', parameters: { pointerType: 'mouse' }, actions });
}

export async function typeKeys(driver: Driver, keys: string): Promise<void> {
  const actions = keys.split('').flatMap((value) => ['keyDown', 'keyUp'].map((type) => ({ type, value })));
  await driver.perform({ type: 'key', id: 'keyboard', actions });
}
