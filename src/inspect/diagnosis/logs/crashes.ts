import { faultIn } from '../../facts/fault.ts';
import { nameOf } from '../../facts/members.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { type Phrase, say } from '../../model/phrase.ts';
import { look, type Step } from '../../model/step.ts';
import { type FatalKind, fatalKindOf } from '../../read/logs/alarms.ts';
import { explainFault } from './faults.ts';
import { explainCrash } from './message-weights.ts';
import { findKiller, isCrashOver } from './restarts.ts';
import { quote } from './spots.ts';
import type { LoggedServer } from './logged-server.ts';
import type { Trouble } from './trouble.ts';

const findBug = [look(say`Keep a copy of its data folder, and look for this line in the bug reports of your version.`)];

const ends: Readonly<Record<FatalKind, readonly [how: Phrase, steps: readonly Step<Phrase>[]]>> = {
  panic: [say`was ended by a panic.`, findBug],
  assertion: [say`was ended by a failed assertion.`, findBug],
  signal: [say`was ended by a signal.`, findBug],
  exception: [say`was ended by an exception.`, findBug],
  fatal: [say`was ended by a fatal error.`, findBug],
  'out-of-memory': [
    say`was ended by a lack of memory.`,
    [look(say`Find out what uses up its memory, and whether its limit is too low.`)],
  ],
  killed: [
    say`was killed (SIGKILL). The line does not say why. It can have been the kernel for a lack of memory, a service manager or a person.`,
    [
      findKiller,
      look(say`Check the memory and the CPU of that machine, and the limits and events of the service or container.`),
    ],
  ],
  'exit-code': [
    say`ended with an error code.`,
    [look(say`Read its last lines before that end, also those on standard error.`)],
  ],
};

/** Returns a rule for the processes that have ended in one of these ways. */
export function endedBy(...kinds: readonly FatalKind[]): (server: LoggedServer) => readonly Trouble[] {
  return (server) => {
    if (server.crash?.isSure !== true) return [];
    const { spot } = server.crash;
    const kind = fatalKindOf(spot.line.text) ?? 'fatal';
    const isKnown = [...server.messages].some(
      ([{ isFatal }, { last }]) => isFatal === true && last.order >= spot.order,
    );
    if (isKnown || !kinds.includes(kind)) return [];
    const [how, steps] = ends[kind];
    const message = explainCrash(server, spot);
    const fault = faultIn(spot.line.text);
    const reason = fault && explainFault(fault);
    const wasStopping = kind === 'killed' && (server.stopped?.order ?? Infinity) < spot.order;
    const more = wasStopping ? say`It had been told to stop, and may have taken too long.` : reason?.text;
    const unknownSteps = message === undefined ? steps : [];
    const crash: Trouble = {
      id: 'crash',
      basis: 'seen',
      text: say`The ${[server.groupCrash === spot ? 'member on' : 'process of']} ${nameOf(server.self)} ${how}${more && say` ${more}`}`,
      lines: quote(kind === 'exit-code' ? server.crash.lastError : undefined, spot),
      steps: reason === undefined ? unknownSteps : [reason.step],
      last: spot,
      isPast: isCrashOver(server, spot),
    };
    return [message === undefined ? crash : withMeaning(crash, message)];
  };
}

function withMeaning(crash: Trouble, { meaning, steps, avoid }: KnownMessage): Trouble {
  return {
    ...crash,
    text: say`${crash.text} ${[meaning]}`,
    ownText: crash.text,
    advice: steps,
    avoid: avoid === undefined ? undefined : [avoid],
  };
}
