import { capitalize, listed, pluralize } from '../../base/text.ts';
import type { RequestOutcome } from '../../kv/client-message.ts';
import { isSentOnce, type Operation, type OperationResult } from '../../kv/command.ts';
import { assertUnreachable } from '../../raft/types.ts';
import { changesTiming } from '../../timeline/analysis/timing-warnings.ts';
import type { Action, TimedAction } from '../../timeline/run/action.ts';
import { isSameData } from '../../timeline/run/world.ts';
import { describeBreakpoint, withBreakpoint } from '../../timeline/analysis/breakpoint.ts';
import { nameStep } from '../../timeline/describe/name-action.ts';
import { describe } from '../../timeline/describe/describe.ts';
import { electionWarning } from '../../timeline/analysis/election-warning.ts';
import { isNoise } from '../../timeline/view/step.ts';
import { describeChange } from '../../timeline/describe/describe-membership.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { listWaiting } from '../../timeline/input/moves.ts';
import { quoteWord } from './arguments.ts';
import { commandRecords, groupCommands, listMeanings } from './catalog.ts';
import type { Command } from './command.ts';
import { planMove } from './plan-move.ts';
import { readPresent } from './read-present.ts';
import { nameOf } from './print.ts';
import { planSeveral, type SeveralNodes } from './several-nodes.ts';
import { NOT_BY_HAND } from '../../timeline/input/not-by-hand.ts';
import { printText } from './records/data.ts';
import { type ClusterControl, ClusterError, speedInWords, type ClusterSwitcher } from '../cluster-control.ts';

type MembershipCommand = Extract<Command, { readonly type: 'membership' }>['change'];

/**
 * Runs a command and resolves to one sentence that says what happened (`help`: several lines). An operation on the store
 * resolves when the request has its outcome, or by hand when it is sent.
 * An action has an empty answer unless it needs a warning, because the stage shows
 * its effect. Rejects as {@link ClusterControl} does.
 */
export async function runCommand(
  control: ClusterControl,
  command: Command,
  switcher?: ClusterSwitcher,
): Promise<string> {
  switch (command.type) {
    case 'operation': {
      const { operation } = command;
      const addressed = isSentOnce(operation) ? await addressToLeader(control, operation) : operation;
      const answer = submit(control, addressed).then((outcome) => outcomeText(operation, outcome));
      if (command.isDetached !== true && readPresent(control).view.world.byHand !== true) return answer;
      // The empty command has its turn after the request, so a refusal comes first.
      return Promise.race([answer, control.actAsOne(() => []).then(() => '')]);
    }
    case 'message':
    case 'resend':
      return runMove(control, command);
    case 'deliver-all':
      return deliverAll(control);
    case 'action': {
      if (command.action.type === 'wait') return wait(control, command.action);
      const isReplacing = command.action.type === 'split' && (await control.status()).cuts.length > 0;
      await control.act(command.action);
      return isReplacing ? 'The split replaces the earlier cuts.' : warningAfter(control, command.action);
    }
    case 'several-nodes':
      return runOnSeveral(control, command);
    case 'transfer':
      await control.transfer(command.to);
      return `Leadership transfer to ${command.to} started.${await warnOfTarget(control, command.to)}`;
    case 'add-node': {
      const { node, voter, force = false } = command;
      const added = await control.addNode({ ...(node === undefined ? {} : { node }), voter, force });
      return voter && !force
        ? `The leader adds ${added}. It becomes a voter once it has caught up.`
        : `The leader adds ${added} as a ${voter ? 'voter' : 'learner'}.`;
    }
    case 'membership':
      await changeMembership(control, command.change);
      return membershipStarted(command.change);
    case 'play':
      await control.play();
      return (await isReal(control)) ? 'The view continues.' : 'The clock runs.';
    case 'pause':
      await control.pause();
      return (await isReal(control)) ? 'The view is paused. The cluster keeps running.' : 'The clock is paused.';
    case 'step':
      return describeStep(await control.step());
    case 'break': {
      const { breakpoint } = command;
      const { breakpoints = [] } = (await control.status()).clock;
      await control.setBreakpoints(breakpoint === undefined ? [] : withBreakpoint(breakpoints, breakpoint));
      if (breakpoint === undefined) return 'There are no breakpoints any more.';
      return `The clock pauses when ${describeBreakpoint(breakpoint)}.`;
    }
    case 'speed':
      await control.speed(command.timesRealTime);
      if (command.timesRealTime === 'auto') return 'The clock slows down for your requests, elections and repairs.';
      return `The clock runs at ${speedInWords(command.timesRealTime)}.`;
    case 'undo': {
      const { undoableGroup } = (await control.status()).clock;
      return describeUndone(await control.undo(), undoableGroup);
    }
    case 'reset': {
      const { nodes, seed, config } = command;
      await control.reset({
        ...(nodes !== undefined && { nodes }),
        ...(seed !== undefined && { seed }),
        ...(config && { config }),
      });
      const status = await control.status();
      return ['A new cluster starts.', electionWarning(status.config), status.timingWarning]
        .filter((part) => part !== undefined)
        .join(' ');
    }
    case 'branch':
    case 'runs':
      throw new ClusterError('Only the command line of the playground knows the saved runs.');
    case 'fuzz':
      return 'The page shows the fuzzer.';
    case 'attach':
      await switcherOf(switcher).attach(command.address, command.token);
      // The address of a page ends with the token.
      return `Attached to the real cluster at ${command.address.replace(/#.*/s, '')}.`;
    case 'detach':
      await switcherOf(switcher).detach();
      return 'Detached. The page shows its own cluster again.';
    case 'help':
      return helpText(command.topic);
    default:
      return assertUnreachable(command);
  }
}

/** The message is chosen in the turn of the command, so that quick lines never mean the same one. */
async function runMove(control: ClusterControl, command: Parameters<typeof planMove>[0]): Promise<string> {
  if (readPresent(control).clock.real !== undefined) throw new ClusterError(NOT_BY_HAND.real);
  let answer = '';
  const [refusal] = await control.actAsOne((view) => {
    const planned = planMove(command, view);
    if ('error' in planned) throw new ClusterError(planned.error);
    ({ answer } = planned);
    return [planned.action];
  });
  if (refusal !== undefined) throw new ClusterError(refusal);
  return answer;
}

async function deliverAll(control: ClusterControl): Promise<string> {
  const done = `Delivered ${pluralize(await control.deliverAll(), 'message')}`;
  const { length } = listWaiting(readPresent(control).view);
  return length === 0 ? `${done}.` : `${done}. ${pluralize(length, 'message still waits', 'messages still wait')}.`;
}

/** By hand it is a move. Otherwise the clock advances, as in a story. */
async function wait(control: ClusterControl, action: Extract<Action, { readonly type: 'wait' }>): Promise<string> {
  const { clock } = await control.status();
  if (clock.real !== undefined || readPresent(control).view.world.byHand === true) await control.act(action);
  else await control.advanceTo(clock.nowUs / 1_000 + action.forMs);
  return '';
}

/** A node that refuses does not stop the others. The error then says what was done. */
async function runOnSeveral(control: ClusterControl, command: SeveralNodes): Promise<string> {
  const { nodes, clock } = await control.status();
  const removed = new Set(clock.real?.nodes.filter(({ isRemoved }) => isRemoved).map(({ id }) => id));
  const actions = planSeveral(
    command,
    nodes.filter(({ id }) => !removed.has(id)),
  );
  if ('error' in actions) throw new ClusterError(actions.error);
  const refusals = await control.actAsOne(() => actions);
  const done = actions.filter((_, at) => refusals[at] === undefined).map(({ node }) => node);
  if (done.length === actions.length) return '';
  const said =
    done.length === 0 ? undefined : `You ${command.verb === 'kill' ? 'killed' : 'revived'} only ${listed(done)}.`;
  throw new ClusterError([said, ...new Set(refusals)].filter((part) => part !== undefined).join(' '));
}

/** Actions that change timeouts or latencies can make elections fail. */
async function warningAfter(control: ClusterControl, action: Action): Promise<string> {
  if (!changesTiming(action)) return '';
  const { timingWarning } = await control.status();
  return timingWarning ?? '';
}

/** The leader cannot know that its target does not run, so it starts the transfer. */
async function warnOfTarget(control: ClusterControl, to: string): Promise<string> {
  const { status = 'up' } = (await control.status()).nodes.find(({ id }) => id === to) ?? {};
  return status === 'up' ? '' : ` But ${to} is ${status}, so writes stop until it times out.`;
}

/** Pause and play control only the view of a real cluster. */
async function isReal(control: ClusterControl): Promise<boolean> {
  return (await control.status()).clock.real !== undefined;
}

function switcherOf(switcher: ClusterSwitcher | undefined): ClusterSwitcher {
  if (switcher === undefined) throw new ClusterError('Only the playground can attach to another cluster.');
  return switcher;
}

/** Describes the event that the timeline lists. A step of heartbeats or timers alone is described by the last of them. */
function describeStep(events: readonly TimelineEvent[]): string {
  const event = events.find((one) => !isNoise(one.event, undefined)) ?? events.at(-1);
  if (event === undefined) return 'Nothing will happen until you act.';
  const { text } = describe(event);
  return text.endsWith('.') ? text : `${text}.`;
}

function membershipStarted(change: MembershipCommand): string {
  if (change.type === 'set-voters' && !change.autoLeave) {
    return 'Joint configuration started. Type leave to finish.';
  }
  return `The leader accepted the change: ${describeChange(change)}.`;
}

function changeMembership(control: ClusterControl, change: MembershipCommand): Promise<void> {
  const { force = false } = change;
  switch (change.type) {
    case 'promote':
      return control.promote(change.node, { force });
    case 'demote':
      return control.demote(change.node, { force });
    case 'remove':
      return control.removeNode(change.node, { force });
    case 'replace':
      return control.replaceNode(change.node, { force });
    case 'set-voters':
      return control.changeMembers(change.voters, { autoLeave: change.autoLeave, force });
    case 'leave-joint':
      return control.leaveJoint();
    default:
      return assertUnreachable(change);
  }
}

/** A write that is sent once cannot follow a redirect, so it goes to the leader unless it names a node. */
async function addressToLeader(control: ClusterControl, operation: Operation): Promise<Operation> {
  const node = operation.node ?? (await control.status()).leader;
  return node === undefined ? operation : { ...operation, node };
}

function submit(control: ClusterControl, operation: Operation): Promise<RequestOutcome> {
  switch (operation.type) {
    case 'get': {
      const { key, type: _type, ...how } = operation;
      return control.get(key, how);
    }
    case 'set':
      return control.set(operation.key, operation.value, operation);
    case 'delete':
      return control.delete(operation.key, operation);
    case 'append':
      return control.append(operation.key, operation.value, operation);
    case 'compare-and-set':
      return control.cas(operation.key, operation.expected, operation.value, operation);
    default:
      return assertUnreachable(operation);
  }
}

function outcomeText(operation: Operation, outcome: RequestOutcome): string {
  switch (outcome.type) {
    case 'committed':
      return `${describeResult(operation, outcome.result)}${describeRead(operation, outcome)}`;
    case 'failed':
      return `${nameOf(operation)} failed: ${outcome.reason}`;
    case 'unknown':
      return `${nameOf(operation)} may or may not happen: ${outcome.reason}`;
    default:
      return assertUnreachable(outcome);
  }
}

type Committed = Extract<RequestOutcome, { readonly type: 'committed' }>;

function describeRead(operation: Operation, outcome: Committed): string {
  const { via, index } = outcome;
  if (via === undefined) return '';
  if (via === 'stale') return ` Answered by one node alone at index ${index}; may be out of date.`;
  return ` Read via ${via} at index ${index}${missingLease(operation, outcome)}.`;
}

/** Says why a read was not answered under a lease, if that was requested. */
export function missingLease(operation: Operation, { via }: Committed): string {
  const isMissing = operation.type === 'get' && operation.mode === 'lease' && via === 'read-index';
  return isMissing ? ', because the leader held no lease' : '';
}

function describeResult(operation: Operation, result: OperationResult): string {
  const key = quoteWord(operation.key);
  switch (result.type) {
    case 'ok':
      if (operation.type === 'delete') return `${key} is deleted.`;
      return result.value === undefined ? `${key} does not exist.` : `${key} is ${printText(result.value, 'brief')}.`;
    case 'mismatch':
      return result.actual === undefined
        ? `Nothing was written: ${key} does not exist.`
        : `Nothing was written: ${key} is ${printText(result.actual, 'brief')}.`;
    case 'refused':
    case 'expired':
      return `Nothing was written: ${result.message}`;
    default:
      return assertUnreachable(result);
  }
}

function helpText(topic: string | undefined): string {
  if (topic === undefined) {
    const lines = groupCommands(commandRecords).flatMap(([group, records]) => [
      '',
      capitalize(group),
      ...records.map(({ usage, summary }) => `${usage}: ${summary}`),
    ]);
    return ['Write a node as 3, n3 or leader. Quote text that contains spaces.', ...lines].join('\n');
  }
  const lines = listMeanings(topic).flatMap(({ usage, summary, example, options = [] }) => [
    `${usage}: ${summary}. Example: ${example}`,
    ...options.map(([way, meaning]) => `${way}: ${meaning}`),
  ]);
  return lines.length === 0 ? `There is no command ${topic}.` : lines.join('\n');
}

/** `group` is that of the last step. Undo skips that step if reversing it would change nothing. */
export function describeUndone(undone: Action | undefined, group: readonly TimedAction[] | undefined): string {
  if (undone === undefined) return 'There is nothing to undo.';
  return `Undone: ${nameStep(undone, isSameData(undone, group?.[0]?.action) ? group : undefined)}.`;
}
