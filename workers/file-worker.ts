import { type FileContent, readContent } from '../src/check/traces/read-content.ts';
import { errorMessage } from '../src/base/errors.ts';

/** Reads an opened file, so that the page can draw meanwhile. */
addEventListener('message', ({ data }: MessageEvent<File>) => void read(data), { once: true });

async function read(file: File): Promise<void> {
  try {
    for (const content of readContent(await file.text())) report(content);
  } catch (error) {
    report({ type: 'error', error: `The file cannot be read: ${errorMessage(error)}.` });
  }
}

function report(content: FileContent): void {
  postMessage(content);
}
