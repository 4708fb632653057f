import { describe, expect, it } from 'vitest';
import { attachAddress } from '../../../src/adapter/protocol/attach-protocol.ts';

describe('attachAddress', () => {
  it.each([
    ['127.0.0.1:4101', 'ws://127.0.0.1:4101'],
    [' localhost:4101 ', 'ws://localhost:4101'],
    ['ws://[::1]:4101/', 'ws://[::1]:4101'],
    ['http://10.0.0.1:4101/index.html', 'ws://10.0.0.1:4101'],
    ['ws://10.0.0.1:4101/attach', 'ws://10.0.0.1:4101'],
    ['https://proxy.example/raft/n1/', 'wss://proxy.example/raft/n1'],
    ['proxy.example/raft/index.html', 'ws://proxy.example/raft'],
    ['https://node.example', 'wss://node.example'],
    ['WSS://node.example:1', 'wss://node.example:1'],
  ])('converts %s to %s', (text, address) => {
    expect(attachAddress(text)).toEqual({ address });
  });

  it.each(['', 'ftp://x', 'ws://', 'ws://user:secret@x:1', 'ws://x:1?token=secret', '127.0.0.1:70000', 'a b'])(
    'refuses “%s” with an example of a valid address',
    (text) => {
      expect(attachAddress(text)).toEqual({
        error: `“${text}” is not the address of a node, such as 127.0.0.1:4101 or wss://node.example:4101.`,
      });
    },
  );
});
