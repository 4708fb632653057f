import type { Decision, Effect } from '../../../src/narration/decisions/decision.ts';
import type { Compare } from './compare-checks.ts';
import type { Step } from './record-steps.ts';

export function compareEffects({ effects, verdict, input }: Decision, step: Step, compare: Compare): void {
  const { before, after } = step;
  compare('the halt', verdict === 'halts', after.isHalted);
  if (after.isHalted) return;
  const all = <Type extends Effect['type']>(type: Type): readonly (Effect & { readonly type: Type })[] =>
    effects.filter((effect): effect is Effect & { readonly type: Type } => effect.type === type);
  const rangeOf = (type: 'commit' | 'apply' | 'delete'): number[] =>
    all(type).flatMap(({ first, last }) => [first, last]);

  compare('the role', all('role')[0]?.role ?? before.role, after.role);
  const write = step.effects.find((effect) => effect.type === 'persist');
  const isRestored = step.effects.some(({ type }) => type === 'restore');
  const applied = step.effects.flatMap((effect) => (effect.type === 'apply' ? effect.entries : []));
  compare(
    'the commit',
    rangeOf('commit'),
    after.commitIndex > before.commitIndex && !isRestored ? [before.commitIndex + 1, after.commitIndex] : [],
  );
  compare(
    'the applied entries',
    rangeOf('apply'),
    applied.length > 0 ? [applied[0]?.index, applied.at(-1)?.index] : [],
  );
  compare(
    'the deletion',
    rangeOf('delete'),
    write?.truncateFrom === undefined || isRestored ? [] : [write.truncateFrom, before.lastIndex],
  );
  for (const { peer, from } of all('next-index')) {
    compare('nextIndex', from, before.peers.find(({ id }) => id === peer)?.nextIndex);
  }

  const [save] = all('save');
  const isNewTerm = after.term > before.term;
  const isInstalled = step.calls.some(({ rule }) => rule === 'keepsLogAfterSnapshot');
  compare(
    'the write',
    [save?.term, save?.vote, save?.entries?.first, save?.entries?.last, save?.snapshot],
    [
      isNewTerm && write?.term === after.term ? write.term : undefined,
      isNewTerm || write?.votedFor !== before.votedFor ? write?.votedFor : undefined,
      write?.entries[0]?.index,
      write?.entries.at(-1)?.index,
      isInstalled ? write?.snapshot?.index : undefined,
    ],
  );

  const sent = all('send').filter(({ message }) => 'term' in message);
  const found = step.sent.filter((real) =>
    sent.some(
      ({ to, message }) =>
        to === real.to &&
        (message === real.message ||
          ('done' in message && 'done' in real.message && message.offset === real.message.offset)),
    ),
  );
  compare('the messages', [sent.length, found.length], [step.sent.length, step.sent.length]);
  compare(
    'the messages after the write',
    all('send-after-save').flatMap(({ to, messageType, agrees }) => to.map((id) => [id, messageType, agrees])),
    step.held
      // These two show only in the turn of the disk write: a message for reads, and the news of a removal to an ignored candidate.
      .filter(
        ({ message }) => !message.type.startsWith('read-index') && !(verdict === 'ignores' && 'removedAt' in message),
      )
      .map(({ to, message }) => [
        to,
        message.type,
        'granted' in message ? message.granted : 'success' in message ? message.success : undefined,
      ]),
  );

  const [timer] = all('timer');
  compare('the timer', timer?.restarts ?? false, step.resetsTimer);
  if (timer !== undefined) {
    compare(
      'the stop of the timer',
      timer.isStopped,
      after.config.manualElections === true || after.config.manualTimers === true,
    );
  }
  if ('isForced' in input) {
    compare(
      'the input',
      true,
      step.inputs.some(
        ({ type }) =>
          type === (input.isForced ? (input.type === 'election-timer' ? 'time-out-now' : 'heartbeat-now') : 'timer'),
      ),
    );
  }
}
