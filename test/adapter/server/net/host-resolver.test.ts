import type { LookupFunction } from 'node:net';
import { describe, expect, it } from 'vitest';
import { createResolver } from '../../../../src/adapter/server/net/host-resolver.ts';

function createSlowResolver() {
  const lookups: Parameters<LookupFunction>[2][] = [];
  const resolver = createResolver((_name, _options, callback) => void lookups.push(callback));
  const resolve = (): Promise<unknown> =>
    new Promise((done) => resolver('n2.example', {}, (error, address) => done(error?.code ?? address)));
  /** Ends the latest lookup with an address or an error code. */
  const answer = (result: string): void => {
    const error = result.startsWith('E') ? Object.assign(new Error(result), { code: result }) : null;
    lookups.at(-1)?.(error, result, 4);
  };
  const resolveWith = (result: string): Promise<unknown> => {
    const resolved = resolve();
    answer(result);
    return resolved;
  };
  return { lookups, resolve, resolveWith };
}

describe('The resolver of host names', () => {
  it('runs one lookup of a name at a time, and gives its answer to all callers', async () => {
    const { lookups, resolve, resolveWith } = createSlowResolver();
    expect(await Promise.all([resolve(), resolveWith('10.0.0.1')])).toEqual(['10.0.0.1', '10.0.0.1']);
    expect(lookups).toHaveLength(1);
  });

  it('uses the last known address while the name server is silent, and a new one when it answers', async () => {
    const { resolve, resolveWith } = createSlowResolver();
    await resolveWith('10.0.0.1');
    expect(await resolve()).toBe('10.0.0.1');
    expect(await resolveWith('EAI_AGAIN')).toBe('10.0.0.1');
    expect(await resolveWith('10.0.0.2')).toBe('10.0.0.2');
  });

  it('forgets the address of a name that no longer exists', async () => {
    const { resolveWith } = createSlowResolver();
    await resolveWith('10.0.0.1');
    expect([await resolveWith('ENOTFOUND'), await resolveWith('EAI_AGAIN')]).toEqual(['ENOTFOUND', 'EAI_AGAIN']);
  });
});
