import type { Readable } from 'node:stream';

/**
 * Calls `onEnd` with the body, or with undefined once it exceeds `maxBytes`. It copies the chunks into one buffer, because a list of
 * tiny chunks needs far more memory than their content.
 */
export function readBody(request: Readable, maxBytes: number, onEnd: (body: Buffer | undefined) => void): void {
  let body: Buffer | undefined;
  let length = 0;
  const finish = (): void => onEnd(body?.subarray(0, length) ?? Buffer.alloc(0));
  const add = (chunk: Buffer): void => {
    const end = length + chunk.length;
    if (end > maxBytes) {
      request.off('data', add).off('end', finish);
      return onEnd(undefined);
    }
    if (body === undefined) body = chunk;
    else {
      if (end > body.length) body = Buffer.concat([body], Math.min(2 * end, maxBytes));
      chunk.copy(body, length);
    }
    length = end;
  };
  request.on('data', add).on('end', finish);
}
