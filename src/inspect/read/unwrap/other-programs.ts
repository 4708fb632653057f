import { fatalKindOf } from '../logs/alarms.ts';
import type { CollectedLine } from './prefixes.ts';
import { OF_RAFT } from './servers.ts';
import { isSupervisor } from './unwrap.ts';

/** How the kernel, systemd, Compose and `docker ps` name a process that has died. */
const DEAD_PROCESS =
  /Kill(?:ed)? process \d+ \(([^)]+)\)|oom-kill:.*\btask=([^,\s]+)|([\w.-]+)\[\d+\]: segfault at|([\w.@-]+)\.(?:service|scope): |^(\S+) exited with code |^[\da-f]{12} +(\S+) .*Exited \(/;
/** A shell prints the job, the signal and the command. */
const DEAD_JOB =
  /(?:line \d+: +\d+|^\[\d+\][ +-]*\d*|^zsh:) +(?:killed|aborted|bus error|illegal instruction|segmentation fault)(?:: \d+)? +(?:\(core dumped\) +)?(.+)/i;
const BEFORE_PROGRAM = /^(?:sudo|nohup|exec|env|time|\w+=.*)$/;
/** A variable, a script or a launcher can stand for the server. */
const ANY_PROGRAM = /\$|^-|\.sh$|^(?:bash|sh|java|go|docker|timeout)$/;
/** Tools and jobs that are named after the server. */
const TOOL = /^init[_-]|(?:ctl|[_-](?:backup|defrag|snapshot|exporter|init|setup|template|ui))[\d_-]*(?::|$)/;
const HEAD = 400;

/** Finds the lines in which the machine reports the death of a process that is not the server. */
export function findOtherDeaths(lines: readonly CollectedLine[]): ReadonlySet<CollectedLine> {
  const deaths = new Map<CollectedLine, string>();
  const replaced: CollectedLine[] = [];
  for (const [at, line] of lines.entries()) {
    if (line.text.startsWith('{') || !(line.unit === undefined || isSupervisor(line.unit))) continue;
    if (!/kill|fault|dumped|exit|aborted|bus error|illegal/i.test(line.text) || fatalKindOf(line.text) === undefined) {
      continue;
    }
    const name = nameIn(line.text.slice(0, HEAD));
    if (name !== undefined) deaths.set(line, name);
    else if (isReplacedContainer(lines, at)) replaced.push(line);
  }
  if (deaths.size === 0) return new Set(replaced);
  const units = [...new Set(lines.flatMap(({ unit }) => (unit === undefined || isSupervisor(unit) ? [] : unit)))];
  // Without a unit or a known system, any program can be the server.
  if (units.length === 0 && !lines.some(({ text }) => OF_RAFT.test(text))) return new Set(replaced);
  return new Set([...replaced, ...[...deaths].flatMap(([line, name]) => (canBeServer(name, units) ? [] : line))]);
}

function nameIn(text: string): string | undefined {
  const command = DEAD_JOB.exec(text)?.[1];
  if (command === undefined) return DEAD_PROCESS.exec(text)?.slice(1).find(Boolean);
  const path = command.split(/\s+/).find((word) => !BEFORE_PROGRAM.test(word)) ?? '';
  const program = path.slice(path.lastIndexOf('/') + 1);
  // A person's own server, built on a Raft library, can have any name.
  const isOwnBuild = path.startsWith('.') && !TOOL.test(program);
  return program === '' || isOwnBuild || ANY_PROGRAM.test(program) ? undefined : program;
}

/** One machine can run several systems, such as Consul and Vault. */
function canBeServer(name: string, units: readonly string[]): boolean {
  if (units.some((unit) => unit.includes(name))) return true;
  if (!OF_RAFT.test(name) || TOOL.test(name)) return false;
  const systems = units.flatMap((unit) => OF_RAFT.exec(unit.toLowerCase())?.[0] ?? []);
  return systems.length === 0 || systems.some((system) => name.toLowerCase().includes(system));
}

/** The states of one container are this close to its exit code. */
const STATE_LINES = 5;

/** `kubectl describe` still shows the end of the last container while the next one runs and is ready. */
function isReplacedContainer(lines: readonly CollectedLine[], at: number): boolean {
  const around = lines.slice(Math.max(0, at - STATE_LINES), at + STATE_LINES + 1).map(({ text }) => text);
  return /State: +Running[^]*Last State: +Terminated[^]*Ready: +True/.test(around.join('\n'));
}
