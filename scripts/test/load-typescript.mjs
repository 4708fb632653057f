import { register } from 'node:module';

let isSupported = 'typescript' in process.features && process.features.typescript !== false;

/** Lets this process import TypeScript. vitest.config.ts says why. */
export function supportTypeScript() {
  if (!isSupported) register('./typescript-hooks.mjs', import.meta.url);
  isSupported = true;
}
