import { strFromU8, strToU8, Unzlib, zlibSync } from 'fflate';
import * as v from 'valibot';
import type { Run } from '../run/run.ts';
import { checkRun, MAX_RUN_BYTES, type ReadRun } from './run-file.ts';

// A report of a simulated run holds that run in its link. If the run is too long for a link, a comment holds the same data: JSON in the
// zlib format, in base64. Keys and values cannot pass for either, because HTML escapes them and no line of Markdown starts with one.

/** Browsers and Node.js both have them, but this folder is compiled without their types. */
declare const atob: (text: string) => string;
declare const btoa: (text: string) => string;

const COMMENT = /^[ \t]*<!-- whitewater-run ([^>]*)/m;
const HTML_LINK = /<a\s+href="[^"#]*#run=([^".]*)/;
const MARKDOWN_LINK = /^Whitewater timeline [^#]*#run=([^.>)]*)/m;

/** A few bytes can inflate to very many, so the size is checked after each slice. */
const SLICE_BYTES = 4_096;

/** Returns the line that holds the run, if the report has no link. Neither HTML nor Markdown shows it. */
export function writeRunComment({
  run,
  link,
}: {
  readonly run?: Run | undefined;
  readonly link?: string | undefined;
}): string {
  if (run === undefined || link !== undefined) return '';
  const data = btoa(strFromU8(zlibSync(strToU8(JSON.stringify({ run }))), true));
  return `<!-- whitewater-run ${data.replaceAll('=', '')} -->\n`;
}

/** Returns undefined if the report holds no run. */
export function readReportRun(
  text: string,
  format: 'html' | 'markdown',
): ReadRun | { readonly error: string } | undefined {
  const data = ((format === 'html' ? HTML_LINK : MARKDOWN_LINK).exec(text) ?? COMMENT.exec(text))?.[1];
  if (data === undefined) return undefined;
  let run: unknown;
  try {
    const json = inflate(strToU8(atob(data.replace(/ --$/, '').replaceAll('-', '+').replaceAll('_', '/')), true));
    ({ run } = v.parse(v.object({ run: v.unknown() }), JSON.parse(json)));
  } catch {
    return { error: 'This is a report of Whitewater, but the run in it was cut off or changed.' };
  }
  const read = checkRun(run);
  return 'error' in read ? { error: `The run in this report: ${read.error}` } : read;
}

function inflate(packed: Uint8Array): string {
  let binary = '';
  const stream = new Unzlib((part) => {
    binary += strFromU8(part, true);
    if (binary.length > MAX_RUN_BYTES) throw new RangeError('The run is too large.');
  });
  for (let from = 0; from < packed.length; from += SLICE_BYTES) {
    stream.push(packed.subarray(from, from + SLICE_BYTES), from + SLICE_BYTES >= packed.length);
  }
  const bytes = strToU8(binary, true);
  // fflate writes the checksum in the last four bytes, but does not verify it.
  const checksum = zlibSync(bytes, { level: 0 }).subarray(-4);
  if (checksum.join() !== packed.subarray(-4).join()) throw new Error('The checksum is wrong.');
  return strFromU8(bytes);
}
