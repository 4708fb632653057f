import { describe, expect, it } from 'vitest';
import { fromJsonMessage, parseLinkMessage, toJsonMessage } from '../../../src/core/driver/link-message.ts';
import { configurationOf } from '../../../src/core/raft/types.ts';
import type { LinkMessage } from '../../../src/core/timeline/events/event.ts';

const chunk: LinkMessage = {
  type: 'install-snapshot',
  term: 3,
  lastIndex: 9,
  lastTerm: 2,
  configuration: configurationOf(['n1', 'n2']),
  totalBytes: 4,
  offset: 0,
  data: new Uint8Array([0, 255, 7, 128]),
  done: true,
};

describe('A message between nodes as JSON', () => {
  it('converts back to the same message, also with the bytes of a snapshot', () => {
    for (const message of [chunk, { type: 'timeout-now', term: 4 }] satisfies readonly LinkMessage[]) {
      expect(fromJsonMessage(JSON.parse(JSON.stringify(toJsonMessage(message))))).toEqual(message);
    }
  });

  it.each([
    undefined,
    {},
    { type: 'timeout-now', term: 'x' },
    { ...chunk, data: 'AAAA' },
    { ...chunk, data: [256, 0, 0, 0] },
    { ...chunk, data: ['x', 0, 0, 0] },
    { ...chunk, data: [-1, 0, 0, 0] },
  ])('is rejected if it is invalid: %j', (value) => {
    expect(fromJsonMessage(value)).toBeUndefined();
  });
});

it('a request with half a character is not valid, because followers would store another text than the leader', () => {
  const parse = (client: string, value: string): unknown => {
    const command = { client, sequence: 1, firstUnanswered: 1, operation: { type: 'set', key: 'x', value } };
    return parseLinkMessage({ type: 'client-request', requestId: 'r', command });
  };
  expect(parse('c', 'v')).toBeDefined();
  expect([parse('c\ud800', 'v'), parse('c', 'v\ud800')]).toEqual([undefined, undefined]);
});
