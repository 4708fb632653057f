import { format } from 'node:util';
import { beforeEach, expect, vi } from 'vitest';

// React prints its warnings with `console.error`. vitest.config.ts loads this file for the tests that can have a DOM.
beforeEach(() => {
  const warnings: string[] = [];
  const spy = vi
    .spyOn(console, 'error')
    .mockImplementation((...parts: unknown[]) => void warnings.push(format(...parts)));
  return () => {
    spy.mockRestore();
    expect(warnings).toEqual([]);
  };
});
