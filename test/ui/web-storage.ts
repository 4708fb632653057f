// Node.js has these globals itself, so Vitest does not pass on those of happy-dom. Node's own localStorage is
// undefined without a file. vitest.config.ts loads this file for the tests that can have a DOM.
if (typeof document !== 'undefined') {
  for (const name of ['localStorage', 'sessionStorage']) {
    Object.defineProperty(globalThis, name, { value: new Storage(), configurable: true, writable: true });
  }
}
