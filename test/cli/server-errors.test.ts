import { describe, expect, it } from 'vitest';
import { provenRefusals, proxyErrors, serveError, uncertainErrors } from '../support/server-errors.ts';
import { runClient } from './run-in-process.ts';

describe.each(['append k x', 'member remove n2'])('whitewater %s', (line) => {
  const run = (...addresses: string[]): ReturnType<typeof runClient> =>
    runClient([...line.split(' '), '--url', addresses.join()]);

  it.each(uncertainErrors)('exits with 3 and is not repeated after $status $body', async (answer) => {
    const servers = [await serveError(answer), await serveError(answer)];
    const { code, note } = await run(...servers.map(({ address }) => address));
    expect(code).toBe(3);
    if (answer.status !== 504) expect(note).toContain('The request may have been executed.');
    expect(servers.reduce((sum, { countRequests }) => sum + countRequests(), 0)).toBe(1);
  });

  it.each(provenRefusals)('exits with 5 after $status $body', async (answer) => {
    expect((await run((await serveError(answer)).address)).code).toBe(5);
  });

  it.each([
    [409, '{"detail":"No."}', 1],
    [400, '{"detail":"No."}', 2],
    [404, 'Not Found', 5],
  ])('exits after %i %s with %i', async (status, body, code) => {
    expect((await run((await serveError({ status, body })).address)).code).toBe(code);
  });
});

it.each(proxyErrors)('a read exits with 5 after $status $body', async (answer) => {
  expect((await runClient(['get', 'k', '--url', (await serveError(answer)).address])).code).toBe(5);
});
