import { Server } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { serveLocalhost } from '../../../src/cli/page/serve-localhost.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { holdPort, localAddresses, localHosts } from '../../support/localhost.ts';

it.each(localAddresses)('no other program can take %s until the server is closed', async (address) => {
  const port = await reservePorts(1);
  const close = await serveLocalhost(port, (_request, response) => response.end());
  onTestFinished(close);
  await expect(holdPort(port, address)).rejects.toMatchObject({ code: 'EADDRINUSE' });
  close();
  await holdPort(port, address);
});

// A server that closes ends only idle connections by itself, and would keep the command running for this one.
it.each(localHosts)('closing ends a response to %s that is under way', async (host) => {
  const port = await reservePorts(1);
  const close = await serveLocalhost(port, (_request, response) => response.write('A part'));
  onTestFinished(close);
  const response = await fetch(`http://${host}:${port}/`);
  close();
  await expect(response.text()).rejects.toThrow('terminated');
});

it.each(localAddresses)('a port that is in use on %s is refused, and the other address stays free', async (address) => {
  const port = await reservePorts(1);
  await holdPort(port, address);
  await expect(serveLocalhost(port, () => undefined)).rejects.toMatchObject({ code: 'EADDRINUSE' });
  for (const other of localAddresses) if (other !== address) await holdPort(port, other);
});

it.each(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EACCES'])('127.0.0.1 is served alone after %s on ::1', async (code) => {
  const port = await reservePorts(1);
  const listenReally = Reflect.get(Server.prototype, 'listen');
  const listen = vi.spyOn(Server.prototype, 'listen');
  onTestFinished(() => listen.mockRestore());
  listen.mockImplementationOnce(listenReally).mockImplementationOnce(function (this: Server) {
    process.nextTick(() => this.emit('error', Object.assign(new Error(code), { code })));
    return this;
  });
  onTestFinished(await serveLocalhost(port, (_request, response) => response.end('served')));
  expect(listen).toHaveBeenLastCalledWith(port, '::1');
  expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('served');
});
