/** What `#zlib` is in a browser. In Node.js it is `node:zlib`: see `imports` in package.json. */
export const crc32: ((bytes: Uint8Array) => number) | undefined = undefined;
