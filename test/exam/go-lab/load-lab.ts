// Go caches the compiled packages, but links each binary anew. So the tests keep the binaries between runs.
import { execFileSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { GoBinary } from '../../../src/exam/core/go-lab/go-program.ts';
import type { Program } from '../../../src/exam/core/program/protocol.ts';
import { LabBuilder } from '../../../src/exam/node/go-lab/build-lab.ts';
import { loadGoProgram } from '../../../src/exam/node/go-lab/node-host.ts';
import { type Files, go, readFolder, SUBJECT, writeFolder } from './labs.ts';

const CACHE = 'node_modules/.cache/go-labs';
/** A change in these folders outdates all binaries. */
const sharedSources = ['src/exam/node', 'src/exam/core/go-lab', SUBJECT];

const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 32);

/** Returns the folder for the present sources and tools, and removes the outdated ones. */
function openCache(): string {
  const versions = [execFileSync(go, ['version'], { encoding: 'utf8' }), process.version];
  const name = hashOf([versions, sharedSources.map((path) => readFolder(path))]);
  mkdirSync(join(CACHE, name), { recursive: true });
  for (const other of readdirSync(CACHE)) {
    if (other !== name) rmSync(join(CACHE, other), { recursive: true, force: true, maxRetries: 3 });
  }
  return join(CACHE, name);
}

let folder: string | undefined;

/** Builds the lab, unless its binary is in the cache. Its reports name the temporary folder of the first build. */
export async function loadLab(files: Files): Promise<Program> {
  folder ??= openCache();
  const path = join(folder, hashOf(files));
  if (!existsSync(path)) {
    const binary = await new LabBuilder(writeFolder(files)).build(new AbortController().signal);
    // Another worker must not read half a file.
    const draft = `${path}.${randomUUID()}`;
    writeFileSync(draft, gzipSync(serialize(binary), { level: 1 }));
    renameSync(draft, path);
  }
  return loadGoProgram(deserialize(gunzipSync(readFileSync(path))) as GoBinary);
}
