/** Copies of the page's own files, by their absolute address. Only a page that a node serves has any: see `keepPageFiles`. */
export const keptFiles = new Map<string, Blob>();

/** Like `fetch`, for a file of the page that may be needed after its server has stopped. */
export async function fetchPageFile(path: string): Promise<Response> {
  const kept = keptFiles.get(new URL(path, document.baseURI).href);
  return kept === undefined ? fetch(path) : new Response(kept);
}
