import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { vi } from 'vitest';
import { findChromium } from '../../../scripts/programs/chromium.ts';
import { quoteForSh } from '../../support/platform.ts';

/** Starts the next browser behind a command, such as `ip netns exec`, with a script in that folder. `vi.unstubAllEnvs` ends it. */
export async function prefixBrowser(prefix: readonly string[], folder: string): Promise<void> {
  const script = join(folder, 'browser');
  const command = [...prefix, findChromium() ?? ''].map((word) => quoteForSh(word)).join(' ');
  await writeFile(script, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o700 });
  vi.stubEnv('CHROMIUM', script);
}
