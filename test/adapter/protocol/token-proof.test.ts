import { createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createNonce, proveToken } from '../../../src/adapter/protocol/attach-protocol.ts';

describe('The proof of a token', () => {
  it('is an HMAC-SHA-256 of the attempt to attach', () => {
    const attempt = { node: 'n2', pageNonce: createNonce(), nodeNonce: createNonce() };
    for (const side of ['page', 'node'] as const) {
      const text = JSON.stringify([side, 'n2', attempt.pageNonce, attempt.nodeNonce]);
      const expected = createHmac('sha256', 'the tökén').update(text).digest('hex');
      expect(proveToken('the tökén', side, attempt)).toBe(expected);
    }
  });
});
