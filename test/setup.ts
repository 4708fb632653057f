import { configureGlobal } from 'fast-check';
import { supportTypeScript } from '../scripts/test/load-typescript.mjs';
import { seedOr } from './support/scale.ts';

supportTypeScript();
// A property that fails prints its seed, which reproduces it.
configureGlobal({ seed: seedOr(20_261_121) });
