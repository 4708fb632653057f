import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import type { Chronicle } from './chronicle.ts';
import { listNodes } from '../names/report-names.ts';
import { tellOutages } from './outage-summary.ts';
import { tellContact } from './stop-words.ts';
import type { WriteFates } from './write-fates.ts';
import { tellChecks } from './checks-summary.ts';
import { tellFaults, tellLoss } from './fault-summary.ts';
import { tellLatency } from './latency-summary.ts';
import { type Titles, titlesOf } from './summary-title.ts';
import { tellWrites } from './write-summary.ts';

/** The first screen of a report: what failed, for how long, and whether a write was lost. */
export interface Summary extends Titles {
  readonly facts: readonly SummaryFact[];
}

export interface SummaryFact {
  readonly subject: 'Devices' | 'Faults' | 'Contact' | 'Outages' | 'Writes' | 'Latency' | 'Checks';
  readonly text: string;
  /** It tells of a broken promise of Raft. */
  readonly isBroken: boolean;
}

export function summarize(chronicle: Chronicle, fates: WriteFates, excerpt: Excerpt): Summary {
  const isBroken = excerpt.violations.length > 0 || excerpt.provenance.examFailure !== undefined;
  const removed = excerpt.events.filter(({ event }) => event.type === 'node-left').map(({ actor }) => actor);
  const named = [...excerpt.nodes, ...excerpt.after.world.nodes, ...removed].filter(
    (id) => excerpt.provenance.deviceNames?.[id] !== undefined,
  );
  const contact = tellContact(chronicle, excerpt);
  const latency = tellLatency(chronicle, excerpt);
  return {
    ...titlesOf(chronicle, fates, excerpt, isBroken),
    facts: [
      ...(named.length === 0
        ? []
        : [{ subject: 'Devices', text: `${listNodes(excerpt, named, Infinity)}.`, isBroken: false } as const]),
      { subject: 'Faults', text: tellFaults(chronicle, excerpt) + tellLoss(excerpt), isBroken: false },
      ...(contact === undefined ? [] : [{ subject: 'Contact', text: contact, isBroken: false } as const]),
      { subject: 'Outages', text: tellOutages(chronicle, excerpt), isBroken: false },
      { subject: 'Writes', text: tellWrites(fates, chronicle, excerpt), isBroken: fates.lost.length > 0 },
      ...(latency === undefined ? [] : [{ subject: 'Latency', text: latency, isBroken: false } as const]),
      { subject: 'Checks', text: tellChecks(chronicle, excerpt), isBroken },
    ],
  };
}
