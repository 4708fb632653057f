import { type FileContent, readContent } from '../src/check/traces/read-content.ts';
import type { ReadOptions } from '../src/check/traces/trace.ts';
import { errorMessage } from '../src/base/errors.ts';

export interface FileRequest {
  readonly file: File;
  readonly options: ReadOptions;
}

/** Reads an opened file, so that the page can draw meanwhile. */
addEventListener('message', ({ data }: MessageEvent<FileRequest>) => void read(data), { once: true });

async function read({ file, options }: FileRequest): Promise<void> {
  try {
    for (const content of readContent(new Uint8Array(await file.arrayBuffer()), options)) report(content);
  } catch (error) {
    report({ type: 'error', error: `The file cannot be read: ${errorMessage(error)}.` });
  }
}

function report(content: FileContent): void {
  postMessage(content);
}
