import { describe, expect, it } from 'vitest';
import {
  encodeMessage,
  MAX_LINE_LENGTH,
  decodeMessage,
  parseLine,
} from '../../../../src/adapter/server/maelstrom-node.ts';
import { configurationOf } from '../../../../src/core/raft/types.ts';
import type { LinkMessage } from '../../../../src/core/timeline/events/event.ts';

const line = { src: 'n0', dest: 'n1', body: { type: 'read', msg_id: 1, key: 5 } };

describe('parseLine', () => {
  it('returns a valid message with all fields of its body', () => {
    expect(parseLine(JSON.stringify(line))).toEqual(line);
  });

  it.each(['', '{', 'null', '{"src":"n0","dest":"n1"}', '{"src":1,"dest":"n1","body":{"type":"x"}}', '[]'])(
    'returns undefined for the invalid message "%s"',
    (text) => {
      expect(parseLine(text)).toBeUndefined();
    },
  );

  it(`accepts lines of up to ${MAX_LINE_LENGTH} characters and refuses longer ones`, () => {
    const text = JSON.stringify(line);
    expect(parseLine(text.padEnd(MAX_LINE_LENGTH))).toEqual(line);
    expect(parseLine(text.padEnd(MAX_LINE_LENGTH + 1))).toBeUndefined();
  });
});

describe('decodeMessage', () => {
  const messages: readonly LinkMessage[] = [
    { type: 'request-vote', term: 3, lastLogIndex: 5, lastLogTerm: 2 },
    {
      type: 'install-snapshot',
      term: 3,
      lastIndex: 9,
      lastTerm: 2,
      configuration: configurationOf(['n0', 'n1']),
      totalBytes: 4,
      offset: 0,
      data: new Uint8Array([0, 255, 7, 128]),
      done: true,
    },
    { type: 'client-reply', requestId: 'r1', forwardedFor: 'c1', outcome: { type: 'not-leader', leader: undefined } },
  ];

  it.each(messages)('restores an encoded $type message', (message) => {
    const read = parseLine(JSON.stringify({ ...line, body: encodeMessage(message) }));
    expect(read && decodeMessage(read.body)).toEqual(message);
  });

  it('returns undefined for an invalid message', () => {
    expect(decodeMessage({ type: 'whitewater', message: { type: 'request-vote', term: -1 } })).toBeUndefined();
    expect(decodeMessage({ type: 'whitewater' })).toBeUndefined();
  });
});
