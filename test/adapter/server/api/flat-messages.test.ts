import { describe, expect, it } from 'vitest';
import { decodeClientFrame } from '../../../../src/adapter/server/api/client-frames.ts';
import { type ClientMessage, flattenMessage } from '../../../../src/adapter/server/api/flat-messages.ts';
import { packr } from '../../../../src/adapter/server/peers/frame.ts';

const command = {
  client: 'c',
  sequence: 7,
  firstUnanswered: 5,
  operation: { type: 'set', key: 'k', value: 'é' },
} as const;
const request = { type: 'client-request', requestId: 'r', command } as const;
const applied = { type: 'applied', index: 9, result: { type: 'ok', value: undefined } } as const;
const reply = { type: 'client-reply', requestId: 'r', outcome: applied } as const;

const common: readonly ClientMessage[] = [
  request,
  { type: 'client-read', requestId: 'r', key: 'k', mode: 'follower', notBefore: 3 },
  reply,
  { ...reply, outcome: { ...applied, result: { type: 'ok', value: 'v' } } },
  { ...reply, outcome: { ...applied, type: 'read', via: 'lease' } },
  { ...reply, outcome: { type: 'read', index: 9, result: { type: 'ok', value: '' }, via: 'read-index' } },
];
const others: readonly ClientMessage[] = [
  { ...request, forwardedFor: 'c2' },
  { ...request, command: { ...command, session: 2 } },
  { ...request, command: { ...command, atUs: 2 } },
  { ...request, command: { ...command, operation: { type: 'append', key: 'k', value: 'v' } } },
  { ...request, command: { type: 'open-session', client: 'c' } },
  { ...reply, answeredBy: 'n2' },
  { ...reply, outcome: { ...applied, result: { type: 'mismatch', actual: 'v' } } },
  { ...reply, outcome: { type: 'busy' } },
];

describe('flat messages', () => {
  it('arrive whole, in one frame with other messages', () => {
    const messages = [...common, ...others];
    expect(messages.filter((message) => Array.isArray(flattenMessage(message)))).toEqual(common);
    expect(decodeClientFrame(packr.pack(messages.map(flattenMessage)))).toStrictEqual(messages);
  });

  it('are refused with a missing, an extra or a wrong field', () => {
    for (const flat of common.map(flattenMessage)) {
      const fields: readonly unknown[] = [flat].flat();
      const wrong = fields.map((_, at) => fields.map((field, place) => (place === at ? -1 : field)));
      for (const invalid of [fields.slice(0, -1), [...fields, 1], ...wrong]) {
        expect(decodeClientFrame(packr.pack([invalid]))).toEqual({ problem: 'message 1 of 1 is not a client message' });
      }
    }
  });
});
