import type { Tallies } from '../../base/tally.ts';
import { accountOfRequest } from '../../timeline/account/request.ts';
import type { Situation } from '../../timeline/account/situation.ts';
import { isQuorum } from '../../timeline/view/quorum.ts';
import type { RequestView } from '../../timeline/view/view.ts';
import { describeWaiting, waitsForClock } from './request-words.ts';

/** How far a write, or a read through the log, has come: to a leader, to a majority, to its commit. */
export interface Phases {
  readonly doneCount: 0 | 1 | 2 | 3;
  /** Empty while they are unknown. */
  readonly copies: Tallies;
}

/** Undefined if the request needs a sentence: it has returned a value, has not succeeded, or waits for something that no phase shows. */
export function findPhases(situation: Situation, request: RequestView, isPaused = false): Phases | undefined {
  const { operation, outcome } = request;
  if (operation.type === 'get') {
    const isLogged = (operation.mode ?? situation.config.reads ?? 'log') === 'log';
    if (!isLogged || outcome !== undefined) return undefined;
  }
  const { stage, copies } = accountOfRequest(situation, request);
  if (describeWaiting(situation, request, stage) !== undefined) return undefined;
  switch (stage.type) {
    case 'sent':
      if (stage.delay !== undefined || (isPaused && waitsForClock(situation, request, stage))) return undefined;
      return { doneCount: 0, copies };
    case 'logged':
      return stage.need === 'leader' ? undefined : { doneCount: isQuorum(copies) ? 2 : 1, copies };
    case 'committed':
    case 'answered': {
      if (outcome?.type === 'committed' && (outcome.result.type !== 'ok' || operation.type === 'append')) {
        return undefined;
      }
      // The members of another program need not tell their logs.
      return { doneCount: 3, copies: situation.origin === 'simulator' || isQuorum(copies) ? copies : [] };
    }
    case 'failed':
    case 'abandoned':
      return undefined;
  }
}
