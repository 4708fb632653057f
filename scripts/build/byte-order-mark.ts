import type { Plugin } from 'vite';

/**
 * Makes the bundled msgpackr keep U+FEFF at the start of a text. Without its optional native module, version 2.1 drops that character from
 * texts of more than 64 bytes, and has no option against it. Followers and restarted nodes would then hold other values than the leader.
 */
export function keepByteOrderMarks(): Plugin {
  return {
    name: 'keep-byte-order-marks',
    transform: {
      filter: { id: /node_modules[\\/]msgpackr[\\/]/ },
      handler: (code) => ({
        code: code.replace('new TextDecoder()', "new TextDecoder('utf-8', { ignoreBOM: true })"),
        map: null,
      }),
    },
  };
}
