// Lets this process import TypeScript. vitest.config.ts says why.
import Module from 'node:module';
import { load } from './typescript-hooks.mjs';

/** Node.js 20 lacks it, and later versions deprecate `register`. */
const { registerHooks } = /** @type {{ registerHooks?: (hooks: { load: typeof load }) => void }} */ (Module);

if (registerHooks === undefined) Module.register('./typescript-hooks.mjs', import.meta.url);
else registerHooks({ load });
