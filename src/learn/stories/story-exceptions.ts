import { listed } from '../../core/base/text.ts';
import type { ClusterCommand } from '../../play/control/commands/command.ts';
import { type Plan, planCommand, type PlanContext } from '../../play/control/commands/plan.ts';
import { isMoveByHand } from '../../core/timeline/input/moves.ts';
import { isAction, validateAction } from '../../core/timeline/input/validate-action.ts';
import type { TimelineEvent } from '../../core/timeline/events/event.ts';
import type { Action } from '../../core/timeline/run/action.ts';
import type { View } from '../../core/timeline/view/view.ts';
import { spellAsCommand, spellAsJson } from './spell-action.ts';

// A line of a story means what `planCommand` says, with two exceptions. Stored stories can rely on them, so they stay. Add no third.

/** A line that a story plays differently from the write box. */
export interface Difference {
  /**
   * - `once-without-leader`: on the running clock, a write with `once` goes to the client's own choice of node, not to the leader.
   * - `refusal-ignored`: a story plays actions that the write box refuses.
   */
  readonly exception: 'once-without-leader' | 'refusal-ignored';
  /** Sentences that say what differs, and what to write instead. */
  readonly message: string;
  /** Lines that keep the story as it is, and rely on no exception. Empty if there are none. */
  readonly instead: readonly string[];
}

export interface StoryPlan {
  readonly plan: Plan;
  /** Set if an exception applies. Returns the difference for the event with which it takes effect. */
  readonly findDifference?: (event: TimelineEvent) => Difference | undefined;
}

export function planInStory(command: ClusterCommand, context: PlanContext): StoryPlan {
  const plan = planCommand(command, context);
  return sendOnceWithoutLeader(command, plan, context.view) ?? ignoreRefusal(command, plan, context) ?? { plan };
}

/** The client may choose the leader by itself, so the difference shows only when it sends the write. */
function sendOnceWithoutLeader(command: ClusterCommand, plan: Plan, view: View): StoryPlan | undefined {
  const request = plan.type === 'actions' ? plan.actions[0] : undefined;
  if (command.type !== 'operation' || request?.type !== 'request' || view.world.byHand === true) return undefined;
  const { operation } = command;
  const leader = request.operation.node;
  if (leader === operation.node) return undefined;
  return {
    plan: { type: 'actions', actions: [{ ...request, operation }] },
    findDifference: ({ actor, event }) => {
      if (event.type !== 'message-sent' || actor !== request.client || event.to === leader) return undefined;
      if (event.message.type !== 'client-request' || event.message.requestId !== request.requestId) return undefined;
      const line = spellAsCommand({ ...request, operation: { ...operation, node: event.to } }, view);
      return {
        exception: 'once-without-leader',
        message: `Here the write goes to ${event.to}, but the write box sends it to the leader ${leader}. These lines mean the same everywhere: “${line}” and “${spellAsCommand(request, view)}”.`,
        instead: [line],
      };
    },
  };
}

/** A move by hand is still refused if its first action is impossible. */
function ignoreRefusal(command: ClusterCommand, plan: Plan, { view, nowUs }: PlanContext): StoryPlan | undefined {
  if (plan.type !== 'refusal') return undefined;
  const [first] = plan.actions;
  if (first === undefined) return undefined;
  const isByHand = view.world.byHand === true;
  const isMove = isByHand || isMoveByHand(first) || first.type === 'drop-waiting';
  if (isMove && !validateAction(view.world, first, view, nowUs).possible) return undefined;
  const actions: readonly Action[] =
    command.type === 'operation' && first.type === 'request' && !isByHand
      ? [{ ...first, operation: command.operation }]
      : plan.actions;
  // By hand an `action` line lets no time pass, so it would give another run.
  const instead = !isByHand && actions.every(isAction) ? actions.map(spellAsJson) : [];
  const advice = instead.length === 0 ? '' : ` To force it, write ${listed(instead.map((line) => `“${line}”`))}.`;
  const difference: Difference = {
    exception: 'refusal-ignored',
    message: `This line is played here, but the write box refuses it: ${plan.reason}${advice}`,
    instead,
  };
  return { plan: { type: 'actions', actions }, findDifference: () => difference };
}
