import { expect, it, onTestFinished, vi } from 'vitest';
import { StoreMethods } from '../../../../src/adapter/server/library/store-methods.ts';

const ACCEPTED = 'The call was accepted.';

class Probe extends StoreMethods {
  protected requireOpen(): void {}
  protected execute = (): Promise<never> => Promise.reject(new Error(ACCEPTED));
  protected list = this.execute;
  protected findOverload = (): undefined => undefined;
}

const leading = { keys: [], delete: ['k'], set: ['k', 'v'], append: ['k', 'v'], cas: ['k', 'u', 'v'] };
type Method = keyof typeof leading;

function call(store: Probe, method: Method, options: unknown): Promise<unknown> {
  const untyped = store as unknown as Record<Method, (...all: unknown[]) => Promise<unknown>>;
  return untyped[method](...leading[method], options);
}

it.each<[Method, unknown, string]>([
  ['keys', { prefx: 'jobs/' }, 'Did you mean prefix?'],
  ['keys', { Limit: 1 }, 'Did you mean limit?'],
  ['keys', { start: 'p/' }, 'start'],
  ['keys', { prefix: 'p/', range_end: 'q' }, 'range_end'],
  ['delete', { recurse: true }, 'keys({ prefix })'],
  ['delete', { prefix: true }, 'keys({ prefix })'],
  ['delete', { prefx: true }, 'keys({ prefix })'],
  ['set', { NX: true, EX: 10 }, 'cas(key, expected, value)'],
  ['set', 'NX', 'cas(key, expected, value)'],
  ['set', { overwrite: false }, 'cas(key, expected, value)'],
  ['append', { EX: 10 }, 'Keys do not expire'],
  ['cas', { signal: AbortSignal.abort() }, 'aborted'],
])('%s refuses %j, because it would affect other keys without it', async (method, options, advice) => {
  const result = call(new Probe(), method, options);
  await expect(result).rejects.toThrow(advice);
  await expect(result).rejects.toMatchObject({ code: 'WHITEWATER_INVALID_ARGUMENT' });
});

it.each<[Method, object, number]>([
  ['keys', { prefix: 'a', after: 'a', limit: 1, start: undefined }, 0],
  ['keys', { prefix: 'a', timeout: 5 }, 1],
  ['keys', { offset: 0, skip: 0, start: '' }, 3],
  ['keys', { recurse: true }, 1],
  ['delete', { recurse: false }, 1],
  ['set', { NX: false }, 1],
  ['set', { overwrite: true }, 1],
  ['set', { signal: new AbortController().signal }, 1],
  ['set', new Uint8Array(101), 100],
])('%s accepts harmless options, and warns once of each that it ignores (%#)', async (method, options, count) => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const store = new Probe();
  await expect(call(store, method, options)).rejects.toThrow(ACCEPTED);
  await expect(call(store, method, options)).rejects.toThrow(ACCEPTED);
  expect(warn).toHaveBeenCalledTimes(count);
});
