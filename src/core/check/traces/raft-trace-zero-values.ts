import { listed } from '../../base/text.ts';
import type { TraceLine } from './raft-trace-fields.ts';

/** The values that programs print for "no vote". */
const noVote = /^(?:-1|none|null|nil|<nil>)$/i;

/**
 * Removes the values that only say "not set" from lines in the order of their times, and returns notes on the doubtful ones.
 * A Go struct without `omitempty` prints every field on every line, with 0, "" or false if the program did not set it.
 */
export function removeZeroValues(lines: readonly TraceLine[]): readonly string[] {
  const isOnAll = (field: keyof TraceLine): boolean => lines.every((line) => line[field] !== undefined);
  // A program that prints its whole state has a role on every line. Its zeros are true values.
  const hasZeroValues = lines.some((line) => line.canHaveZeroValues);
  const [hasRunning, hasReceive, hasVote] = [isOnAll('running'), isOnAll('receive'), isOnAll('vote')];
  const unset = new Set<string>();
  for (const field of ['term', 'commit'] as const) {
    if (!hasZeroValues || !isOnAll(field)) continue;
    for (const line of lines.filter((one) => one[field] === 0)) {
      line[field] = undefined;
      unset.add(`${field} 0`);
    }
  }
  const hasNote = isOnAll('note');
  for (const line of lines) {
    if (hasNote && line.note === '') line.note = undefined;
    if (hasZeroValues && line.send?.term === 0) line.send.term = undefined;
  }
  const voteNote = removeEmptyVotes(lines, hasZeroValues && hasVote);
  if (hasReceive && lines.filter(({ receive }) => receive === '0' || receive === '-1').length > 1) {
    removeEmptyReceipts(lines);
  }
  if (hasRunning && lines.some(isRunningState)) keepChangesOfRunning(lines);
  else if (
    hasRunning &&
    (hasZeroValues || lines.every(({ running, role }) => running === false && role !== undefined))
  ) {
    for (const line of lines.filter((one) => one.running === false && !isBare(one))) {
      line.running = undefined;
      unset.add('running false beside another change');
    }
  }
  const note = `Every line has the same fields, so ${listed([...unset])} ${unset.size === 1 ? 'was' : 'were'} read as not set.`;
  return [...(unset.size > 0 ? [note] : []), ...(voteNote === undefined ? [] : [voteNote])];
}

/** Returns a note if the number 0 was read as no vote. */
function removeEmptyVotes(lines: readonly TraceLine[], canBeUnset: boolean): string | undefined {
  const nodes = new Set(lines.flatMap(({ node, send }) => (send === undefined ? [node] : [node, send.to])));
  const zeros = lines.filter(({ vote, isVoteNumeric }) => vote === '0' && isVoteNumeric);
  // A program means node 0 by 0 if it has null for no vote, or prints -1 wherever it reports no vote.
  const isZeroMeant =
    (nodes.has('0') && lines.some(({ vote }) => vote === null)) ||
    (lines.some(({ vote }) => vote === '-1') &&
      zeros.every(
        ({ node, role = 'follower', log, commit, send }) =>
          (role === 'follower' || node === '0') && (log ?? commit ?? send) === undefined,
      ));
  for (const line of lines) {
    if (typeof line.vote === 'string' && noVote.test(line.vote) && !nodes.has(line.vote)) line.vote = null;
  }
  if (zeros.length === 0 || isZeroMeant || (nodes.has('0') && !canBeUnset)) return undefined;
  for (const line of zeros) line.vote = null;
  return nodes.has('0')
    ? 'Every line has a vote, so 0 can mean node 0 or no vote. Votes for node 0 were left out: print -1 for no vote to have them checked.'
    : 'No node has the id 0, so vote 0 was read as no vote.';
}

/** If a message has the id 0, its receipt is the first line of the recipient that reports nothing else. */
function removeEmptyReceipts(lines: readonly TraceLine[]): void {
  let recipient: string | undefined;
  for (const line of lines) {
    if (line.send?.id === '0') recipient = line.send.to;
    if (line.receive !== '0' && line.receive !== '-1') continue;
    if (line.receive === '0' && line.node === recipient && isBare({ ...line, receive: undefined })) {
      recipient = undefined;
    } else line.receive = undefined;
  }
}

/** A node starts as a follower, so such a line says that the node is running, not that it starts. */
function isRunningState({ running, role = 'follower' }: TraceLine): boolean {
  return running === true && role !== 'follower';
}

function keepChangesOfRunning(lines: readonly TraceLine[]): void {
  const stopped = new Set<string>();
  for (const line of lines) {
    if (line.running === false) stopped.add(line.node);
    else if (!stopped.delete(line.node)) line.running = undefined;
  }
}

/** Returns true if the line reports nothing. */
function isBare({ term, role, vote, log, commit, send, receive, note }: TraceLine): boolean {
  return (term ?? role ?? vote ?? log ?? commit ?? send ?? receive ?? note) === undefined;
}
