import { describe, expect, it } from 'vitest';
import { joinsOnly } from '../../../src/adapter/hosted/machine-folder.ts';
import { createSavedHost } from './saved-host.ts';

describe('A cluster may be created', () => {
  const others = [
    { id: 'n2', name: 'lab', state: 'left' },
    { id: 'n3', name: 'lab', state: 'joining' },
  ] as const;

  it('by a host only until a guest is a member', () => {
    expect(joinsOnly(createSavedHost())).toBe(false);
    expect(joinsOnly(createSavedHost(others))).toBe(false);
    expect(joinsOnly(createSavedHost([...others, { id: 'n4', name: 'lab', state: 'member' }]))).toBe(true);
  });

  it('by no guest', () => {
    expect(joinsOnly({ ...createSavedHost(others), id: 'n3' })).toBe(true);
  });
});
