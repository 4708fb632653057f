import { PassThrough } from 'node:stream';
import { describe, expect, it, vi } from 'vitest';
import { readBody } from '../../../../src/adapter/server/net/read-body.ts';

describe('readBody', () => {
  it('copies later chunks as they arrive', () => {
    const [request, onEnd, chunk] = [new PassThrough(), vi.fn<(body: unknown) => void>(), Buffer.from('b')];
    readBody(request, 3, onEnd);
    request.emit('data', Buffer.from('a'));
    request.emit('data', chunk);
    request.emit('data', chunk.fill('c'));
    request.emit('end');
    expect(onEnd.mock.calls).toEqual([[Buffer.from('abc')]]);
  });
});
