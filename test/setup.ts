import { configureGlobal } from 'fast-check';
import '../scripts/test/load-typescript.mjs';
import { seedOr } from './support/scale.ts';

// A property that fails prints its seed, which reproduces it.
configureGlobal({ seed: seedOr(20_261_121) });
