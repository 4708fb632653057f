import type { Random } from '../../../../../src/core/raft/random.ts';
import { accountOf } from '../../../../../src/core/timeline/account/account.ts';
import {
  findDisagreement,
  findPendingChange,
  findUncommittedEntry,
} from '../../../../../src/core/timeline/account/configurations.ts';
import { tallyConfirmed } from '../../../../../src/core/timeline/account/copies.ts';
import { chanceOf } from '../../../../../src/core/timeline/account/elections.ts';
import { findLeases, findLeaseWait } from '../../../../../src/core/timeline/account/leases.ts';
import { findRemedy } from '../../../../../src/core/timeline/account/remedy.ts';
import { accountOfRequest } from '../../../../../src/core/timeline/account/request.ts';
import type { ViewContext } from '../../../../../src/core/timeline/account/view-context.ts';
import type { Run } from '../../../../../src/core/timeline/run/run.ts';

/** The code under test. A test replaces a part of it, to see that the oracle notices. */
export const claimant = {
  accountOf,
  accountOfRequest,
  chanceOf,
  findDisagreement,
  findLeases,
  findLeaseWait,
  findPendingChange,
  findRemedy,
  findUncommittedEntry,
  tallyConfirmed,
};

/** One sampled moment of a run. */
export interface Sample {
  readonly run: Run;
  readonly context: ViewContext;
  readonly random: Random;
  readonly claims: typeof claimant;
  /** Records a tested claim. */
  readonly judge: (kind: string, isTrue: boolean, subject: string) => void;
  /** Records whether a claim could be made. */
  readonly count: (isKnown: boolean) => void;
}
