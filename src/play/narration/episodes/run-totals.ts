import type { RunConfig } from '../../../core/run/run.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { ExcerptRow } from '../../../core/timeline/export/excerpt.ts';
import { initialView } from '../../../core/timeline/view/fold.ts';
import { ViewCursor } from '../../../core/timeline/view/view-cursor.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { canShowFact } from '../facts/fact-reader.ts';
import { ChronicleWriter } from './chronicle.ts';
import { laterOutages } from './outage-summary.ts';
import type { Outage } from './outage-writer.ts';
import { RequestTotals } from './request-totals.ts';
import { lengthOf } from './stretches.ts';

export interface RunTotals {
  /** The wait for the first leader is neither an outage nor a stall, so a run without one has none. */
  readonly hadLeader: boolean;
  readonly outages: { readonly count: number; readonly totalUs: number; readonly longestUs: number };
  readonly requests: RequestTotals;
}

/**
 * Counts the outages and the requests of a simulated run while it is played, with the reader of a report. It keeps no event, so its
 * figures cover the whole run, also if that is too long for a timeline and its archive.
 */
export class RunCounter {
  readonly #writer: ChronicleWriter;
  readonly #requests = new RequestTotals();
  /** The outages that the writer has forgotten. */
  readonly #earlier: Outage[] = [];

  constructor(config: RunConfig) {
    const provenance = { origin: 'simulator' } as const;
    this.#writer = new ChronicleWriter({ config, provenance, before: initialView(config), firstIndex: 0, fromUs: 0 });
  }

  /** Takes the next events, and the view before them. */
  add(events: readonly TimelineEvent[], before: View): void {
    const writer = this.#writer;
    const views = new ViewCursor(before, events);
    for (const [position, event] of events.entries()) {
      if (!canShowFact(event) && !writer.awaits(event)) continue;
      writer.see(new ExcerptRow(views, position, before.eventCount + position, event), false);
    }
    this.#requests.add(writer.takeAnswered(0));
    const { outages, cuts } = writer.chronicle;
    const known = [...outages];
    const episodeIndex = cuts.at(-1)?.index ?? 0;
    writer.forgetBefore(episodeIndex);
    writer.forgetFacts(episodeIndex, before.eventCount);
    this.#earlier.push(...known.slice(0, known.length - outages.length));
  }

  /** Call it once, after the last events. */
  finish(endUs: number): RunTotals {
    const { chronicle } = this.#writer;
    const all = [...this.#earlier, ...chronicle.outages];
    const outages = laterOutages({ ...chronicle, outages: all });
    const lengthsUs = outages.map((one) => lengthOf(one, endUs));
    return {
      hadLeader: !all.some(({ isFirstWait, end }) => isFirstWait === true && end === undefined),
      outages: {
        count: outages.length,
        totalUs: lengthsUs.reduce((sum, us) => sum + us, 0),
        longestUs: lengthsUs.reduce((most, us) => Math.max(most, us), 0),
      },
      requests: this.#requests.add(chronicle.requests),
    };
  }
}
