import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { STEP_COUNT } from '../../src/ui/features/first-steps/step-offer.ts';

describe('The first tour in the README', () => {
  it('numbers only the steps that the hints number', () => {
    const tour = /^## First tour$(.*?)^## /ms.exec(readFileSync('README.md', 'utf8'))?.[1] ?? '';
    const numbered = tour.match(/^\d+\. \*\*.*?\*\*/gm);
    expect(numbered).toHaveLength(STEP_COUNT);
    expect(numbered?.[0]).toBe('1. **Write a key.**');
  });
});
