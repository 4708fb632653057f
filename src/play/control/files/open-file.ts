import { closestName } from '../../../core/base/closest-word.ts';
import { decodeLeniently, decodeText, NOT_TEXT } from '../../../core/base/decode-text.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { detectFormat, isTraceOrHistory } from '../../../core/check/file-format.ts';
import { recognizeOwnFile } from '../../../core/check/own-files.ts';
import { FILE_TOO_LARGE, MAX_FILE_BYTES } from '../../../core/check/read-file.ts';
import { type FileContent, readContent } from '../../../core/check/traces/read-content.ts';
import type { ReadOptions } from '../../../core/check/traces/trace.ts';
import type { ReadRun } from '../../../core/run-input/run-file.ts';
import { huesByNumber, noTermHues } from '../../../core/timeline/view/term-hues.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { createTimeline } from '../create-timeline.ts';
import type { ClusterControl } from '../cluster-control.ts';
import { ClusterError } from '../cluster-error.ts';
import { runJob } from '../jobs/run-jobs.ts';
import { yieldToEventLoop } from '../run/engine.ts';
import { RecordedCluster } from './recorded-cluster.ts';
import type { FileRequest } from './file-request.ts';
import { recoverRecords } from '../../../core/sim/recover-records.ts';

/** A worker reads larger files, because the page could not draw meanwhile. To start it takes longer than to read a small file. */
const MAX_DIRECT_BYTES = 500_000;

/** How long the page takes in events before it draws again. */
const SLICE_MS = 50;

/** How much of a file {@link hasOwnReader} looks at. */
const START_BYTES = 256 * 1024;

const bytesOf = async (blob: Blob): Promise<Uint8Array> => new Uint8Array(await blob.arrayBuffer());

const startOf = async (file: File): Promise<string> => decodeLeniently(await bytesOf(file.slice(0, START_BYTES)));

/** Returns true for a file of Whitewater, a ShiViz log, a Raft trace or a history. Each of them can also have lines of a server's log. */
export async function hasOwnReader(file: File): Promise<boolean> {
  const start = await startOf(file);
  return recognizeOwnFile(start) !== undefined || isTraceOrHistory(start);
}

/** Returns true if the files are Raft traces, and at least one is certainly not the log of a server. */
export async function areRaftTraces(files: readonly File[]): Promise<boolean> {
  let isCertain = false;
  for (const file of files) {
    const start = await startOf(file);
    if (detectFormat(start) !== 'raft-trace') return false;
    const own = recognizeOwnFile(start);
    if (own !== undefined && own.reader === undefined) return false;
    isCertain ||= own !== undefined;
  }
  return isCertain;
}

/** Returns a pasted run, report, timeline, story, trace or history as a file. Any other text can be the log of a server. */
export function recognizePastedFile(text: string): File | undefined {
  const start = text.slice(0, START_BYTES);
  const own = recognizeOwnFile(start);
  // An export that cannot be opened stays in its box, and the answer says what it is.
  if (own !== undefined && (own.reader ?? own.report) === undefined) return undefined;
  if (own !== undefined && own.reader !== 'story') return new File([text], 'Pasted text');
  const format = detectFormat(start);
  if (format === 'story' && /\b(?:say|solution)["']?:/.test(start)) return new File([text], 'Pasted story.yaml');
  // A trace can spell its roles in other ways, or have none. The lines of a logger have a message.
  const isBareTrace =
    format === 'raft-trace' && /"(?:term|send)"\s*:/i.test(start) && !/"@?(?:msg|message)"\s*:\s*"/i.test(start);
  const isKnown = format === 'run' || format === 'timeline' || isBareTrace || isTraceOrHistory(start);
  return isKnown ? new File([text], 'Pasted text') : undefined;
}

/** `maybe`: the file only resembles a story. Servers have YAML files too, and a log can have a line `summary:`. */
export async function detectStory(file: File): Promise<'yes' | 'maybe' | 'no'> {
  const start = await startOf(file);
  if (recognizeOwnFile(start)?.reader === 'story') return 'yes';
  const format = detectFormat(start);
  const isYaml = /\.ya?ml$/i.test(file.name);
  if (format === 'story') return isYaml ? 'yes' : 'maybe';
  return isYaml && format === undefined && hasStoryFields(start) ? 'maybe' : 'no';
}

const storyFields = ['title', 'summary', 'seed', 'steps', 'say', 'goal', 'solution', 'start', 'config'];

/** True if at least half of the outermost fields are those of a story, however they are spelt. One `config` is too common. */
function hasStoryFields(yaml: string): boolean {
  const fields = [...yaml.matchAll(/^([ \t]*)(?:- +)?["']?(\w{1,60})["']?[ \t]*[:=]/gm)];
  const outermost = fields.filter(([, indent]) => indent === fields[0]?.[1]);
  const known = outermost.flatMap(([, , name = '']) => closestName(name.toLowerCase(), storyFields) ?? []);
  return known.some((name) => name !== 'config') && 2 * known.length >= outermost.length;
}

/**
 * Joins the Raft traces of several nodes to one file. Returns undefined if one of the files is none, or if they are too large.
 * Rejects if one of them is not valid text.
 */
export async function joinTraces(files: readonly File[]): Promise<File | undefined> {
  if (files.reduce((sum, { size }) => sum + size, 0) > MAX_FILE_BYTES) return undefined;
  const texts: string[] = [];
  for (const file of files) {
    const bytes = await bytesOf(file);
    const text = decodeText(bytes, { canBeCutOff: true });
    if (detectFormat(text ?? decodeLeniently(bytes)) !== 'raft-trace') return undefined;
    if (text === undefined) throw new ClusterError(`${file.name} ${NOT_TEXT}.`);
    texts.push(text.endsWith('\n') ? text : `${text}\n`);
  }
  return new File(texts, files.map(({ name }) => name).join(' + '));
}

/** A run to play, or a recorded cluster to show. */
export type OpenedContent = { readonly run: ReadRun } | { readonly recorded: ClusterControl };

/** Reads a file of any format. Rejects with a {@link ClusterError} that says what is wrong, and where. */
export async function readOpenedFile(file: File, options: ReadOptions = {}): Promise<OpenedContent> {
  const fail = (error: string): never => {
    throw new ClusterError(`${file.name}: ${error}`);
  };
  // Checked before the file is read, because it could be larger than the memory.
  if (file.size > MAX_FILE_BYTES) return fail(FILE_TOO_LARGE);
  const contents =
    file.size > MAX_DIRECT_BYTES
      ? readInWorker({ file, options })
      : readContent(await bytesOf(file), options, recoverRecords);
  let recorded: { readonly cluster: RecordedCluster; readonly timeline: Timeline } | undefined;
  let sliceEndMs = performance.now() + SLICE_MS;
  for await (const content of contents) {
    if (content.type === 'error') return fail(content.error);
    if (content.type === 'run') return { run: content.run };
    if (content.type === 'trace') {
      const { config, origin, termHues = [] } = content.trace;
      const byTerm = noTermHues.byTerm.concat(termHues.map(([term, hue]): [number, number] => [term, hue]));
      const timeline = createTimeline(config, {
        termHues: { ...(origin === 'real' ? huesByNumber : noTermHues), byTerm },
      });
      recorded = { timeline, cluster: new RecordedCluster(file.name, content.trace, timeline) };
    } else if (content.type === 'events') {
      recorded?.timeline.append(content.events);
      if (performance.now() < sliceEndMs) continue;
      await yieldToEventLoop();
      sliceEndMs = performance.now() + SLICE_MS;
    }
  }
  return recorded === undefined ? fail('This file is empty.') : { recorded: recorded.cluster };
}

/** The content that a worker reads, as it arrives. */
async function* readInWorker(request: FileRequest): AsyncGenerator<FileContent, void, void> {
  const reading = new AbortController();
  const contents = new ReadableStream<FileContent>({
    start: (controller) => {
      runJob(request, {
        subject: 'Reading the file',
        startWorker: () =>
          new Worker(new URL('../../../../workers/file-worker.ts', import.meta.url), { type: 'module', name: 'file' }),
        signal: reading.signal,
        onProgress: (content: FileContent) => controller.enqueue(content),
      }).then(
        () => controller.close(),
        (error: unknown) => controller.enqueue({ type: 'error', error: errorMessage(error) }),
      );
    },
  }).getReader();
  try {
    for (let next = await contents.read(); !next.done; next = await contents.read()) yield next.value;
  } finally {
    reading.abort();
  }
}
