import { format } from 'node:util';
import { afterEach, beforeEach, expect } from 'vitest';

// React prints its warnings with `console.error`. vitest.config.ts loads this file for the tests that can have a DOM.
const printError = console.error;
const warnings: string[] = [];

beforeEach(() => {
  console.error = (...parts: unknown[]) => void warnings.push(format(...parts));
});

afterEach(() => {
  console.error = printError;
  expect(warnings.splice(0)).toEqual([]);
});
