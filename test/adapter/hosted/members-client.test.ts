import { afterEach, expect, it, vi } from 'vitest';
import { type MemberMachine, MembersClient } from '../../../src/adapter/hosted/members-client.ts';
import { HttpClient } from '../../../src/adapter/server/net/http-client.ts';
import { type ErrorAnswer, provenRefusals, uncertainErrors } from '../../support/server-errors.ts';
import { createSavedHost } from './saved-host.ts';

afterEach(() => vi.restoreAllMocks());

async function isRemovalUncertain(answer: ErrorAnswer): Promise<boolean | undefined> {
  vi.spyOn(HttpClient.prototype, 'send').mockResolvedValue({ ...answer, headers: {} });
  const saved = createSavedHost();
  const machine = { saved, roster: saved.roster, mesh: { connections: [] }, state: () => ({ processes: [] }) };
  return (await new MembersClient(machine as unknown as MemberMachine).remove('n2'))?.isUncertain;
}

it.each(uncertainErrors)('a removal may have begun after $status $body', async (answer) => {
  expect(await isRemovalUncertain(answer)).toBe(true);
});

it.each(provenRefusals)('a removal has not begun after $status $body', async (answer) => {
  expect(await isRemovalUncertain(answer)).toBe(false);
});
