import type { Page } from 'playwright-core';

export interface HeldScript {
  /** Resolves when the page has asked for the script. */
  readonly requested: Promise<void>;
  readonly release: () => void;
}

/** Keeps the built script with that name from the page, so that the work that needs it lasts as long as a test wants. */
export async function holdScript(page: Page, name: string): Promise<HeldScript> {
  let release = (): void => undefined;
  let noteRequest = (): void => undefined;
  const released = new Promise<void>((resolve) => void (release = resolve));
  const requested = new Promise<void>((resolve) => void (noteRequest = resolve));
  await page.route(`**/${name}-*.js`, async (route) => {
    noteRequest();
    await released;
    await route.continue();
  });
  return { requested, release };
}
