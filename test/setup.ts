import { configureGlobal } from 'fast-check';
import { afterAll, vi } from 'vitest';
import '../scripts/test/raw-imports.ts';
import { seedOr } from './support/scale.ts';

// A property that fails prints its seed, which reproduces it.
configureGlobal({ seed: seedOr(20_261_121) });

// The next file can run in the same worker.
afterAll(() => void vi.unstubAllGlobals());
