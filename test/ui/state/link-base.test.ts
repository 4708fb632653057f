// @vitest-environment happy-dom
import { expect, it, onTestFinished, vi } from 'vitest';

it('a link from the host’s own page names the address of the last invitation, without its secret', async () => {
  // The invitation is state of the module, which other test files share.
  vi.resetModules();
  onTestFinished(() => void vi.resetModules());
  const { linkBase, noteInvitation } = await import('../../../src/ui/state/link-base.ts');
  expect(linkBase()).toBe(location.origin + location.pathname);
  noteInvitation('http://192.168.1.20:4101/#join=secret');
  noteInvitation('http://192.168.1.33:4101/#join=secret');
  noteInvitation(undefined);
  expect(linkBase()).toBe(`http://192.168.1.33:4101${location.pathname}`);
});
