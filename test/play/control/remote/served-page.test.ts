// @vitest-environment happy-dom
import { afterEach, describe, expect, it, vi } from 'vitest';
import { takeTokenFromAddress } from '../../../../src/play/control/remote/served-page.ts';
import { webStorage } from '../../../../src/play/control/browser/stored-names.ts';

const OWN_ADDRESS = location.origin.replace(/^http/, 'ws');
afterEach(() => {
  sessionStorage.clear();
  history.replaceState(undefined, '', '/');
});

describe('The token in the address of a page', () => {
  it.each([
    ['/#token=a%26b%25', 'a&b%', '/'],
    ['/?x=1#run=abc&token=secret', 'secret', '/?x=1#run=abc'],
    ['/#token=secret&run=abc', 'secret', '/#run=abc'],
    ['/#token=100%', '100%', '/'],
  ])('moves from %s into the storage of the tab', (address, token, rest) => {
    history.replaceState({ kept: true }, '', address);
    expect(takeTokenFromAddress()).toBe(true);
    expect(webStorage.token(OWN_ADDRESS).read()).toBe(token);
    expect(location.pathname + location.search + location.hash).toBe(rest);
    expect(history.state).toEqual({ kept: true });
  });

  it('is kept until a reload if the browser forbids storage', () => {
    const storage = vi.spyOn(globalThis, 'sessionStorage', 'get').mockImplementation(() => {
      throw new DOMException('The operation is insecure.', 'SecurityError');
    });
    history.replaceState(undefined, '', '/#token=secret');
    expect(takeTokenFromAddress()).toBe(true);
    expect(webStorage.token(OWN_ADDRESS).read()).toBe('secret');
    storage.mockRestore();
    // A token that can be stored replaces it.
    webStorage.token(OWN_ADDRESS).write('stored');
    expect(webStorage.token(OWN_ADDRESS).read()).toBe('stored');
  });

  it.each(['/', '/#run=token', '/#token=', '/#run=abc'])('is missing in %s, which stays as it is', (address) => {
    history.replaceState(undefined, '', address);
    expect(takeTokenFromAddress()).toBe(false);
    expect(webStorage.token(OWN_ADDRESS).read()).toBeUndefined();
    expect(location.pathname + location.hash).toBe(address);
  });
});
