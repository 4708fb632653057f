// The node that serves a page can stop at any time, so the page keeps the files that it may need later.
//
// The browser's cache is not enough. Chromium caches nothing that came with a certificate error, also if the person has accepted it,
// and it allows no service worker there. A private tab of Safari has no disk cache. So the document itself holds each file, in the
// form in which it will be asked for: a script or a style sheet as a preload, a font as a loaded face, and all else as a blob.
import { array, parse, string } from 'valibot';
import { keptFiles } from '../browser/kept-files.ts';
import { isHostedPage } from './served-page.ts';

const RETRY_MS = 3_000;

/** The build makes each worker one file, from its entry in `workers`. */
const WORKER = /-worker-[\w-]{8}\.js$/;

/** Fetches the files one after the other. In a lesson, a page fetches only what it needs to play, to join and to export. */
export async function keepPageFiles(): Promise<void> {
  const workers = new Map<string, string>();
  redirectWorkers(workers);
  const list = await download(isHostedPage() ? 'lesson-parts.json' : 'parts.json');
  if (list === undefined) return;
  for (const path of parse(array(string()), JSON.parse(await list.text()))) {
    const { href } = new URL(path, document.baseURI);
    // Also before a preload, although a browser without a cache then loads twice: some never ask again for a module that has failed.
    const file = await download(href);
    if (file === undefined) continue;
    if (WORKER.test(path)) workers.set(href, URL.createObjectURL(file));
    else if (/\.(?:js|css)$/.test(path)) preload(href).addEventListener('error', () => void preloadAgain(href));
    else keptFiles.set(href, file);
    if (path.endsWith('.woff2')) await loadLatinFaces();
  }
}

/** Waits for a server that is away. Returns undefined if it lacks the file, as after an upgrade. */
async function download(address: string): Promise<Blob | undefined> {
  for (;;) {
    try {
      const response = await fetch(address, { priority: 'low' });
      if (response.ok) return await response.blob();
      // A proxy answers with 5xx for a node that is away.
      if (response.status < 500) return undefined;
    } catch {
      // The page shows elsewhere that the node is away.
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

function preload(href: string): HTMLLinkElement {
  const kind = href.endsWith('.css') ? { rel: 'preload', as: 'style' } : { rel: 'modulepreload' };
  // With `crossOrigin`, as Vite will ask for it. Otherwise the browser does not use the preload.
  return document.head.appendChild(Object.assign(document.createElement('link'), kind, { crossOrigin: '', href }));
}

/** For a server that went away between the download and the preload. */
async function preloadAgain(href: string): Promise<void> {
  if ((await download(href)) !== undefined) preload(href);
}

async function loadLatinFaces(): Promise<void> {
  const families = new Set([...document.fonts].map(({ family }) => family.replaceAll('"', '')));
  await Promise.allSettled([...families].map((family) => document.fonts.load(`1em "${family}"`, 'a')));
}

/**
 * Lets each later worker start from the copy of its script. Vite finds a worker only in the literal `new Worker(new URL(…))`, which
 * leaves no room for a look-up, so the constructor does it.
 */
function redirectWorkers(copies: ReadonlyMap<string, string>): void {
  globalThis.Worker = class extends Worker {
    constructor(address: string | URL, options?: WorkerOptions) {
      super(copies.get(String(address)) ?? address, options);
    }
  };
}
