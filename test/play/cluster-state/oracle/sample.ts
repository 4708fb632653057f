import type { Random } from '../../../../src/core/raft/random.ts';
import { accountOf } from '../../../../src/play/cluster-state/account.ts';
import {
  findDisagreement,
  findPendingChange,
  findUncommittedEntry,
} from '../../../../src/play/cluster-state/configurations.ts';
import { tallyConfirmed } from '../../../../src/play/cluster-state/copies.ts';
import { chanceOf } from '../../../../src/play/cluster-state/elections.ts';
import { findLeases, findLeaseWait } from '../../../../src/play/cluster-state/leases.ts';
import { hasMajorityElsewhere } from '../../../../src/play/cluster-state/majority-elsewhere.ts';
import { findRemedy } from '../../../../src/play/cluster-state/remedy.ts';
import { accountOfRequest } from '../../../../src/play/cluster-state/request.ts';
import type { ViewContext } from '../../../../src/play/cluster-state/view-context.ts';
import type { Run } from '../../../../src/core/run/run.ts';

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
  hasMajorityElsewhere,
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
