import { oneLine, pluralize } from '../../../core/base/text.ts';
import { nameAsOne } from '../../../core/timeline/describe/action-groups.ts';
import { listFacts } from '../facts/fact.ts';
import { nameRequest } from '../names/report-names.ts';
import { labelOf } from './action-titles.ts';
import { listContactChanges, omitContactChanges } from './contact-titles.ts';
import type { Episode } from './episodes.ts';
import { nameCount } from './request-titles.ts';

const MAX_LABEL_LENGTH = 18;

/** One to three words for the diagram. They name only the most important subject of the episode. */
export function labelEpisode(episode: Episode): string {
  if (episode.violations.length > 0) return 'Violation';
  if (episode.cause === 'members') return 'Members';
  return oneLine(labelActions(episode) ?? labelWithoutActions(episode), MAX_LABEL_LENGTH);
}

/** Undefined if the episode has no actions. */
function labelActions({ actions, facts }: Episode): string | undefined {
  const contacts = listContactChanges(actions);
  if (contacts.length > 0 && listFacts(facts, 'election').length > 0) return 'Election';
  if (contacts.length > 1) return contacts.some(({ isLoss }) => isLoss) ? 'Lost contact' : 'Reconnection';
  const commands = omitContactChanges(actions);
  if (commands.length > 1) return nameAsOne(commands) ?? pluralize(commands.length, 'action');
  const only = commands[0] ?? actions[0];
  return only && labelOf(only);
}

function labelWithoutActions(episode: Episode): string {
  const { cause, requests, counts, otherWrites, facts, outages, firstIndex } = episode;
  const [request] = requests;
  if (listFacts(facts, 'election').length > 0) return 'Election';
  if (request === undefined && listFacts(facts, 'campaign').length > 0) return 'Election';
  if (cause === 'connections') return 'Connections';
  if (cause === 'request' && otherWrites.all > 0) {
    const all = counts.all + otherWrites.all;
    const only = all === 1 ? otherWrites.first[0]?.operation : undefined;
    return only?.type === 'set' ? nameRequest(only) : nameCount({ all, reads: counts.reads });
  }
  if (request !== undefined) {
    const isSingleSet = requests.length === 1 && request.operation.type === 'set';
    return isSingleSet ? nameRequest(request.operation) : nameCount(counts);
  }
  return firstIndex > 0 && outages.some(({ isFirstWait }) => isFirstWait !== true) ? 'Outage' : 'Start';
}
