import { capitalize, listed, pluralize } from '../../../core/base/text.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { hasAllRequests } from '../../../core/timeline/export/provenance.ts';
import type { Chronicle, NotedRequest } from './chronicle.ts';
import { nameRequest } from '../names/report-names.ts';
import { isOpen } from './stretches.ts';
import { listPending, resolveUnanswered, type WriteFates } from './write-fates.ts';
import { noOtherWrites, type OtherWrites } from '../facts/other-writes.ts';
import { countOtherWrites } from './request-titles.ts';

/** The line "Writes" of a report. */
export function tellWrites(fates: WriteFates, chronicle: Chronicle, excerpt: Excerpt): string {
  const { kept, lost, unproven, refused, unanswered, pendingCommitted, pendingOverwritten, pending } = fates;
  const { provenance } = excerpt;
  const { committed, overwritten } = resolveUnanswered(unanswered, chronicle);
  const { otherWrites: others = noOtherWrites, blindSpots } = chronicle;
  const knowsOthers = chronicle.otherWrites?.isLowerBound === false && !isOpen(blindSpots);
  const acknowledged = kept.length + lost.length + unproven.length;
  const own = acknowledged + unanswered.length + listPending(fates).length + refused.length;
  const name = (writes: readonly NotedRequest[]): string =>
    writes.length <= 2
      ? listed(writes.map(({ operation }) => nameRequest(operation)))
      : pluralize(writes.length, 'write');
  const was = (writes: readonly unknown[]): string => (writes.length === 1 ? 'was' : 'were');
  const them = (writes: readonly unknown[]): string => (writes.length === 1 ? 'it' : 'them');
  const sentences = [
    lost.length > 0 && `${name(lost)} ${was(lost)} acknowledged, but the last leader does not have ${them(lost)}.`,
    kept.length > 0 && `${name(kept)} ${was(kept)} acknowledged, and the cluster still has ${them(kept)}.`,
    unproven.length > 0 &&
      `${name(unproven)} ${was(unproven)} acknowledged. Whether the cluster keeps ${them(unproven)} is unknown.`,
    unanswered.length > 0 &&
      `${name(unanswered)} ${was(unanswered)} not acknowledged, so the client cannot know the outcome.`,
    committed.length > 0 && `In fact ${name(committed)} ${was(committed)} committed.`,
    overwritten.length > 0 && `In fact ${name(overwritten)} ${was(overwritten)} overwritten.`,
    pendingCommitted.length > 0 &&
      `${name(pendingCommitted)} ${was(pendingCommitted)} committed, and the client still waited for the answer.`,
    pendingOverwritten.length > 0 &&
      `${name(pendingOverwritten)} ${was(pendingOverwritten)} overwritten in the log, and the client still waited for an answer.`,
    pending.length > 0 && `${name(pending)} ${was(pending)} still under way at the end.`,
    refused.length > 0 && `${name(refused)} changed nothing, and the client was told so.`,
    own + others.all === 0 &&
      (hasAllRequests(provenance) ? 'No client sent a write.' : 'The events show no write of a client.'),
    others.all > 0 && tellOtherWrites(others, own > 0),
    // Only the verdict on acknowledged writes can be mistaken for one on all writes.
    provenance.origin === 'real' &&
      acknowledged > 0 &&
      !knowsOthers &&
      'Other clients of a real cluster can have sent writes that the events do not show.',
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}

/** The page knows only that they are committed, and not what their clients were told. */
function tellOtherWrites(others: OtherWrites, followsOwn: boolean): string {
  const { all, first, isLowerBound } = others;
  const count = capitalize(countOtherWrites(others, followsOwn));
  const was = all === 1 ? 'was' : 'were';
  if (all > 2 || first.length < all || isLowerBound) return `${count} ${was} committed.`;
  const names = listed(first.map(({ operation }) => nameRequest(operation)));
  return `${followsOwn ? `${count}, ${names},` : names} ${was} committed.`;
}
