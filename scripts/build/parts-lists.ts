import { readdirSync } from 'node:fs';
import type { Plugin, Rolldown } from 'vite';

/** Scripts, styles and the fonts for Latin letters. Other letters fall back to the fonts of the system. */
const PART = /\.(?:js|css)$|-latin-(?!ext-).*\.woff2$/;

/** It runs only in a frame, which the server itself must deliver. */
const SANDBOX_WORKER = '/sandbox-worker-';

/** The traces that Inspect offers. Vite copies them from `public`, so they are not in the bundle. */
function listSamples(): readonly string[] {
  return readdirSync(new URL('../../public/samples', import.meta.url)).map((name) => `samples/${name}`);
}

/** The files that no chunk imports, and that a page of a lesson needs: the fonts, and the worker of its own node. */
const LESSON_ASSET = /\.woff2$|\/member-worker-/;

/** The modules that load on demand, and that a page of a lesson does not need to play, to join or to export. */
const OUTSIDE_LESSON: readonly RegExp[] = [
  // The other places, and the course.
  /\/src\/ui\/features\/(?:learn|build|lab|typed-logs|new-cluster|latency)\//,
  /\/src\/ui\/features\/inspect\/(?!real-card)/,
  /\/src\/(?:learn\/(?!typed-logs)|exam\/)/,
  /\/palette\/(?:answers|definitions|manual-search)\.ts$/,
  // Simulated clusters, links and files.
  /\/src\/(?:core\/(?:driver|storage)|play\/control\/(?:workers|files))\//,
  /\/control\/run\/(?:restore|older-events)\.ts$/,
  /\/state\/runs\/(?:program|show-harm|try-pre-vote)\.ts$/,
  /\/(?:embed|token-prompt|harm-card|(?:fuzz|sabotage|compare)-dialog)\.tsx$/,
  // The machines of a lesson have no regions, and their messages never wait for a person.
  /\/views\/(?:map|waiting)\//,
];

/** Follows all imports from the page's script, except those on demand that leave the lesson. So a new part is listed by default. */
function findLessonFiles(
  bundle: Rolldown.OutputBundle,
  modulesOnDemand: (id: string) => readonly string[],
): Set<string> {
  const chunks = Object.values(bundle).filter((file) => file.type === 'chunk');
  const chunkOf = (id: string): Rolldown.OutputChunk | undefined =>
    chunks.find(({ facadeModuleId }) => facadeModuleId === id) ??
    chunks.find(({ moduleIds }) => moduleIds.includes(id));
  const found = new Set(chunks.filter(({ isEntry }) => isEntry));
  for (const { imports, moduleIds } of found) {
    const wanted = moduleIds.flatMap(modulesOnDemand).filter((id) => !OUTSIDE_LESSON.some((rule) => rule.test(id)));
    for (const next of [...imports.map((name) => bundle[name]), ...wanted.map(chunkOf)]) {
      if (next?.type === 'chunk') found.add(next);
    }
  }
  return new Set([...found].flatMap(({ fileName, viteMetadata }) => [fileName, ...(viteMetadata?.importedCss ?? [])]));
}

/**
 * Lists the files that a page of a real cluster fetches while its server is there. parts.json has all that a page may need.
 * lesson-parts.json is for the pages of `whitewater host`, which share one Wi-Fi with the heartbeats.
 */
export function partsLists(): Plugin {
  return {
    name: 'parts-lists',
    apply: 'build',
    enforce: 'post',
    generateBundle: {
      // Until then there are chunks that hold styles alone, and are taken out.
      order: 'post',
      handler(_options, bundle) {
        const parts = Object.keys(bundle)
          .filter((name) => PART.test(name) && !name.includes(SANDBOX_WORKER))
          .sort();
        const needed = findLessonFiles(bundle, (id) => this.getModuleInfo(id)?.dynamicallyImportedIds ?? []);
        const lessonParts = parts.filter((name) => needed.has(name) || LESSON_ASSET.test(name));
        this.emitFile({ type: 'asset', fileName: 'parts.json', source: JSON.stringify([...parts, ...listSamples()]) });
        this.emitFile({ type: 'asset', fileName: 'lesson-parts.json', source: JSON.stringify(lessonParts) });
      },
    },
  };
}
