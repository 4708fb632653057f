import { mentionsLimit, outOfFiles } from '../../facts/open-files.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import type { LoggedServer } from './logged-server.ts';
import type { Series, Spot } from './spots.ts';

/** Requests that were under way when the leader changed have ended within this time. */
const LASTING_MS = 2 * 60_000;

/** Returns the message with the weight and the texts that fit its series of lines. */
export function weighByDuration(
  server: LoggedServer,
  message: KnownMessage,
  { first, last, count }: Series,
): KnownMessage {
  const { leadership } = server;
  if (count < (message.minCount ?? 0)) return { ...message, weight: 'noise' };
  // The message names what has failed, and its steps are for other causes of that.
  if (message.weight === 'cause' && message.isFatal !== true && mentionsLimit(last.line.text)) {
    return { ...message, steps: outOfFiles.steps, weight: 'symptom' };
  }
  const { canFollowFrom } = message;
  if (canFollowFrom !== undefined && shows(server, canFollowFrom.trouble)) {
    return { ...message, meaning: canFollowFrom.meaning ?? message.meaning, steps: [], weight: 'symptom' };
  }
  if (message.ifLasting === undefined || leadership === undefined) return message;
  const isLasting = count > 2 && last.ms - Math.max(first.ms, leadership.spot.ms) > LASTING_MS;
  return isLasting ? { ...message, ...message.ifLasting, weight: 'cause' } : message;
}

function shows(server: LoggedServer, trouble: NonNullable<KnownMessage['canFollowFrom']>['trouble']): boolean {
  return trouble === 'proxy'
    ? server.brokenLinks().some(({ reason }) => reason === 'proxy')
    : [...server.messages].some(([{ isOfGossipKey }, { last }]) => isOfGossipKey === true && server.isRecent(last));
}

/** Returns the known message in the line of a crash, if it is a cause or a symptom. Noise and hidden messages explain nothing. */
export function explainCrash(server: LoggedServer, { message }: Spot): KnownMessage | undefined {
  const series = message && server.messages.get(message);
  const weighed = message && series && weighByDuration(server, message, series);
  return weighed?.weight === 'noise' || weighed?.isHidden === true ? undefined : weighed;
}
