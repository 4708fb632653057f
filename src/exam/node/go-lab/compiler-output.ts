import { listed } from '../../../core/base/text.ts';
import type { FileNames } from '../../core/go-lab/go-stacks.ts';
import type { Needs } from './lab-sources.ts';

// Reads the output of a `go build` that has failed.

const MAX_LINES = 20;

const capturesOf = (output: string, pattern: RegExp): string[] =>
  [...output.matchAll(pattern)].map(([, ...groups]) => groups.join('.'));

/** Adds what the next build should try. */
export function addNeeds({ missing, version }: Needs, output: string): Needs {
  const names = capturesOf(output, /undefined: (?:\w+\.)?(\w+)/g);
  const methods = capturesOf(output, /(\w+) (?:has no field or|does not implement .*\(missing) method (\w+)/g);
  // The code is newer than its go.mod, or go.mod is newer than the installed Go.
  const versions = capturesOf(output, /(?:requires go|running go )1\.(\d+)/g).map(Number);
  return {
    missing: new Set([...missing, ...names, ...methods]),
    version: versions.length > 0 ? Math.max(...versions) : version,
  };
}

export function describeFailure(output: string, names: FileNames): string {
  const lines = output
    .replaceAll(/^(?:\.[/\\])?(\S+\.go)(?=:)/gm, (_, path: string) => names[path.replaceAll('\\', '/')] ?? path)
    .split(/\r?\n/)
    .filter((line) => /^[^#]/.test(line) && !/^go: (?:downloading|finding)/.test(line));
  return [`The lab does not compile.${adviceFor(output)}`, ...lines.slice(0, MAX_LINES)].join('\n');
}

function adviceFor(output: string): string {
  if (output.includes('GOPROXY=off')) {
    const modules = [...new Set(capturesOf(output, /(?:go: downloading|providing package) ([^\s:]+)/g))].slice(0, 3);
    return ` It needs ${modules.length > 0 ? listed(modules) : 'a module'}, and the exam downloads nothing: run go mod tidy in your lab.`;
  }
  return /undefined: (?:syscall|unix|syslog)\.|build constraints exclude/.test(output)
    ? ' The exam builds it for WebAssembly, which lacks some functions of the operating system.'
    : '';
}
