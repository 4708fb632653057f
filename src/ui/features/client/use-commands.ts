import { useCallback, useEffect, useRef, useState } from 'react';
import type { Command } from '../../../play/control/commands/command.ts';
import { nameOf } from '../../../play/control/commands/print.ts';
import { runLines } from '../../../play/control/commands/run-lines.ts';
import {
  describeDeviceInText,
  describeOptionInText,
  offerAppend,
  parseBoxLine,
} from '../../../play/control/commands/typed-line.ts';
import { isSameData } from '../../../core/run/world.ts';
import { useActions, useControl, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { pastingStores } from '../../state/runs/pasting.ts';
import { typedNamesOf } from '../../state/runs/typed-answer.ts';
import { chosenSpeedOf } from '../../state/playback.ts';
import { runOnPage } from '../../state/run-on-page.ts';
import type { Playground } from '../../state/store.ts';
import { wasOverwritten } from '../../../play/cluster-state/request.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { describeMiss } from '../../../play/control/commands/lookalikes.ts';
import { remembered } from './use-line-editing.ts';

/** The answer to a typed line. */
export interface Answer {
  readonly tone: 'info' | 'problem';
  readonly text: string;
  /** Absent if the line is not a valid command. */
  readonly command?: Command;
  /** True if the text ends with a hint, which the line of the request lacks. */
  readonly hasHint?: boolean;
  /** The request that was under way when the line was typed. */
  readonly pendingId?: string | undefined;
  /** The last request of pasted lines. The screen can show it later than their answer. */
  readonly lastRequestId?: string | undefined;
}

export interface Commands {
  readonly answer: Answer | undefined;
  /** Returns false if the line is not a valid command. */
  readonly runLine: (line: string) => boolean;
  /** Runs several lines in order. */
  readonly runPasted: (text: string) => void;
  /** Removes the answer if it tells of a problem. */
  readonly clearProblem: () => void;
}

/** Runs lines on the cluster, and keeps the answer to the last one while it is true. `onRun` shows the help. */
export function useCommands(onRun: (command: Command) => void, hasCaption: boolean): Commands {
  const control = useControl();
  const actions = useActions();
  const store = usePlaygroundStore();
  const [answer, setAnswer] = useState<Answer>();
  const latest = useRef(0);
  /** Settles when all pasted lines have run. Undefined while none run. */
  const pasting = useRef<Promise<void>>(undefined);
  /** The names of the latest writes and reads of this box. */
  const typedOperations = useRef<readonly string[]>([]);
  const noteRun = (command: Command): void => {
    if (command.type === 'operation') {
      typedOperations.current = remembered(typedOperations.current, nameOf(command.operation));
    }
    onRun(command);
  };
  // The answer is about the previous run.
  useEffect(() => control.subscribe(({ type }) => type === 'started' && setAnswer(undefined)), [control]);
  useEffect(() => {
    if (answer === undefined) return undefined;
    const lastAction = ({ liveTimeline }: Playground) => liveTimeline.outline.actions.at(-1);
    let known = lastAction(store.getState());
    return store.subscribe((now, before) => {
      if (now.liveTimeline !== before.liveTimeline) known = lastAction(now);
      // A real cluster can report the command's own action after the answer.
      const isOvertaken = lastAction(now) !== known && now.clock.real === undefined && answer.tone === 'info';
      const isRequest = answer.command?.type === 'operation';
      const isReplaced = isOvertaken || showsNewerRequest(answer, typedOperations.current, now, before);
      if ((isReplaced && !isRequest) || isOutdated(answer, now, before)) setAnswer(undefined);
    });
  }, [store, answer]);

  const run = useCallback(
    (command: Command, say: (answer: Answer) => void): void => {
      if (command.type === 'help') return;
      if (command.type === 'fuzz' || command.type === 'runs') return actions.show(command.type);
      if (command.type === 'branch') {
        const { timeline, cursor, clock } = store.getState();
        const atUs = command.atUs === undefined ? undefined : Math.min(command.atUs, clock.nowUs);
        const index = command.atUs === undefined ? cursor : timeline.indexAt(command.atUs);
        return actions.branch({ index: index ?? timeline.length - 1, ...(atUs !== undefined && { atUs }) });
      }
      // These let the present cluster go on, so the screen returns to it.
      if (command.type === 'play' || command.type === 'step') actions.rewind(undefined);
      else if (store.getState().cursor !== undefined) {
        if (command.type === 'speed') actions.playback.setSpeed(command.timesRealTime);
        else if (command.type === 'pause') actions.playback.pause();
      }
      runOnPage(store.getState(), actions, command).then(
        (text) => say({ tone: 'info', text, command }),
        (error: unknown) => say({ tone: 'problem', text: errorMessage(error), command }),
      );
    },
    [actions, store],
  );

  const runPasted = (text: string): void => {
    latest.current += 1;
    setAnswer(undefined);
    const say = (tone: Answer['tone'], said: string): void => {
      const { view } = store.getState().liveTimeline;
      setAnswer({ tone, text: said, pendingId: findPendingId(view), lastRequestId: view.requests.last()?.requestId });
    };
    const runAll = (): Promise<string> =>
      runLines(text, {
        control,
        parse(line, present) {
          const shown = store.getState();
          if (shown.control !== control) return { error: 'The page shows another cluster now.' };
          return parseBoxLine(
            line,
            shown.cursor === undefined ? present : shown.view,
            typedNamesOf(shown),
            shown.clock.real?.deviceNames,
          );
        },
        run(command) {
          noteRun(command);
          return runOnPage(store.getState(), actions, command);
        },
      });
    const done: Promise<void> = Promise.resolve(pasting.current)
      .then(runAll)
      .then(
        (said) => say('info', said),
        (error: unknown) => say('problem', errorMessage(error)),
      )
      .finally(() => {
        if (pasting.current !== done) return;
        pasting.current = undefined;
        pastingStores.delete(store);
      });
    pasting.current = done;
    pastingStores.add(store);
  };

  const runLine = (line: string): boolean => {
    if (pasting.current !== undefined) {
      runPasted(line);
      return true;
    }
    const { view, clock } = store.getState();
    const devices = clock.real?.deviceNames;
    const parsed = parseBoxLine(line, view, typedNamesOf(store.getState()), devices);
    latest.current += 1;
    const mine = latest.current;
    const pendingId = findPendingId(view);
    setAnswer('error' in parsed ? { tone: 'problem', text: parsed.error, pendingId } : undefined);
    if ('error' in parsed) return false;
    const note =
      offerAppend(line, parsed.command) ??
      describeOptionInText(line) ??
      describeDeviceInText(line, parsed.command, devices);
    if (note !== undefined) actions.notify('info', note);
    const hint = describeMiss(line, parsed.command, view);
    noteRun(parsed.command);
    run(parsed.command, (next) => {
      // Without a stage, nothing else shows that an action was done.
      const text =
        next.text === '' && !hasCaption && next.command?.type !== 'operation' ? `Done: ${line.trim()}.` : next.text;
      if (latest.current !== mine) return;
      if (hint !== undefined) setAnswer({ ...next, text: `${text} ${hint}`.trim(), hasHint: true, pendingId });
      else if (text !== '') setAnswer({ ...next, text, pendingId });
    });
    return true;
  };
  const correction = usePlayground(
    (playground) => describeFailedTransfer(answer, playground) ?? describeLostWrite(answer, playground),
  );
  const clearProblem = (): void => setAnswer((shown) => (shown?.tone === 'problem' ? undefined : shown));
  return { answer: answer && { ...answer, text: correction ?? answer.text }, runLine, runPasted, clearProblem };
}

function findPendingId({ requests }: Playground['view']): string | undefined {
  const request = requests.last();
  return request?.outcome === undefined ? request?.requestId : undefined;
}

/** Returns true if a request appears that was sent after the answer. `typed` has the names of the box's own operations. */
function showsNewerRequest(answer: Answer, typed: readonly string[], now: Playground, before: Playground): boolean {
  const request = now.view.requests.last();
  if (request?.requestId === before.view.requests.last()?.requestId) return false;
  // A real cluster's requests reach the screen late. A later line would have removed the answer, so this one is of an earlier line.
  if (request !== undefined && now.clock.real !== undefined && typed.includes(nameOf(request.operation))) return false;
  return request?.requestId !== answer.lastRequestId;
}

/** Returns true if this change of the playground makes the answer untrue. */
function isOutdated({ command }: Answer, now: Playground, before: Playground): boolean {
  if (now.cursor !== undefined && before.cursor === undefined) return true;
  const isPlaying = ({ playback, clock }: Playground): boolean => playback?.isPlaying ?? clock.playing;
  switch (command?.type) {
    case 'action': {
      const [last, previous] = [now.clock.undoable, before.clock.undoable];
      return last !== previous && isSameData(previous, command.action) && !isSameData(last, command.action);
    }
    case 'pause':
    case 'step':
      return isPlaying(now) && !isPlaying(before);
    case 'play':
      return !isPlaying(now) && isPlaying(before);
    case 'speed':
      return (
        chosenSpeedOf(now.clock) !== chosenSpeedOf(before.clock) && chosenSpeedOf(now.clock) !== command.timesRealTime
      );
    default:
      return false;
  }
}

function describeFailedTransfer(answer: Answer | undefined, { view, timeline }: Playground): string | undefined {
  if (answer?.command?.type !== 'transfer' || answer.tone === 'problem') return undefined;
  const { transferTo, toUs = 0 } = view.interruptions.at(-1) ?? {};
  const startedUs =
    timeline.outline.actions.filter(({ action }) => action.type === 'transfer').at(-1)?.atUs ?? Infinity;
  const hasTimedOut = transferTo === answer.command.to && toUs > startedUs;
  return hasTimedOut ? `The transfer to ${transferTo} timed out. The leader did not change.` : undefined;
}

function describeLostWrite(answer: Answer | undefined, { view, timeline }: Playground): string | undefined {
  if (answer?.command?.type !== 'operation' || answer.tone === 'problem') return undefined;
  const name = nameOf(answer.command.operation);
  const request = view.requests.findLast(({ operation }) => nameOf(operation) === name);
  return request && wasOverwritten({ view, timeline }, request) ? `The entry of ${name} was overwritten.` : undefined;
}
