import { defaultRules, type Rules, rulesOf, type SabotageName } from '../../raft/rules.ts';
import type { NodeId } from '../../raft/types.ts';
import type { AnyMessage, EventBody } from '../../timeline/events/event.ts';
import type { Timing } from '../../timeline/run/action.ts';
import type { RunConfig } from '../../timeline/run/run.ts';
import type { NodeView } from '../../timeline/view/view.ts';
import type { Check, CheckKind, CheckOf, Comparison, Duty, Effect } from './decision.ts';

export type MessageOf<Type extends AnyMessage['type']> = Extract<AnyMessage, { readonly type: Type }>;
type EventOf<Type extends EventBody['type']> = Extract<EventBody, { readonly type: Type }>;

/** All that is known of a turn. `node` is its node before the turn. */
export interface TurnFacts {
  readonly node: NodeView;
  readonly after: NodeView;
  readonly atUs: number;
  readonly events: readonly EventBody[];
  readonly config: RunConfig;
  readonly timing: Timing;
  readonly rules: Rules;
  /** See `findKeptMatches`. */
  readonly keptMatches: ReadonlyMap<NodeId, number>;
}

export function findEvent<Type extends EventBody['type']>(
  { events }: Pick<TurnFacts, 'events'>,
  type: Type,
): EventOf<Type> | undefined {
  return events.find((event): event is EventOf<Type> => event.type === type);
}

const miscounts = ['half-is-majority', 'learner-counted', 'one-majority-in-joint'] as const;

/** The sabotages that break the rule of each kind of check. */
const sabotagesByKind: Readonly<Partial<Record<CheckKind, readonly SabotageName[]>>> = {
  term: ['old-leader-obeyed'],
  vote: ['votes-for-everyone'],
  'up-to-date': ['longer-log-wins'],
  'counts-vote': ['old-votes-counted', 'votes-counted-twice'],
  'vote-majority': miscounts,
  'prev-log': ['previous-term-unchecked'],
  entries: ['removes-what-agrees'],
  'leader-commit': ['commit-past-message', 'commit-past-log'],
  'earlier-lease': ['lease-not-waited-out'],
  replicas: [...miscounts, 'undurable-entries-counted'],
  'own-term': ['figure-8'],
  'new-snapshot': ['old-snapshot-wipes-log'],
  'snapshot-log': ['old-snapshot-wipes-log'],
  'knows-commit': ['read-before-commit'],
};

/** A result of these checks rests on one rule. The others have several, and a sabotage fits only if it changes the result. */
const hasOneRule: ReadonlySet<CheckKind> = new Set(['vote', 'up-to-date', 'vote-majority', 'replicas', 'own-term']);

/** Collects the checks of a turn, in order. */
export class CheckList {
  readonly turn: TurnFacts;
  readonly checks: Check[] = [];
  /** The check from which the verdict follows: the last one, unless its caller names another. */
  deciding: Check | undefined;
  /** The message that the decision demands. It is not among the events of the turn if it waits for the disk. */
  owed: Extract<Effect, { readonly type: 'send-after-save' }> | undefined;
  restartsTimer = false;

  constructor(turn: TurnFacts) {
    this.turn = turn;
  }

  /**
   * Makes a check by the rules of the run. The same comparison by other rules tells what Raft demands, and what breaks it.
   * `related` is a sabotage that would have changed the values before this turn.
   */
  judge<Kind extends CheckKind>(
    kind: Kind,
    compare: (rules: Rules) => Comparison<Kind>,
    related?: SabotageName,
  ): Comparison<Kind>['result'] {
    const { rules, config } = this.turn;
    const values = compare(rules);
    const demanded = rules === defaultRules ? values.result : compare(defaultRules).result;
    const isBroken = demanded !== values.result;
    const candidates = (isBroken ? config.sabotages : sabotagesByKind[kind]) ?? [];
    const changing = candidates.find((name) => compare(rulesWith(name)).result !== demanded);
    const sabotage = changing ?? (hasOneRule.has(kind) && !isBroken ? candidates[0] : related);
    this.#add<Kind>({ kind, values, sabotage, ...(isBroken && { demanded }) });
    return values.result;
  }

  /** Adds a check whose result the events tell. */
  tell<Kind extends CheckKind>(
    kind: Kind,
    values: Comparison<Kind>,
    sabotage?: SabotageName,
  ): Comparison<Kind>['result'] {
    this.#add<Kind>({ kind, values, sabotage });
    return values.result;
  }

  /** Returns true if the node does a step that Raft demands. Only its omission is a check. */
  require(duty: Duty, isDone: (rules: Rules) => boolean): boolean {
    if (isDone(this.turn.rules)) return true;
    const { deciding } = this;
    this.judge('duty', (rules) => ({ duty, result: isDone(rules) }));
    this.deciding = deciding;
    return false;
  }

  owe(to: readonly NodeId[], messageType: AnyMessage['type'], agrees?: boolean): void {
    if (to.length > 0) this.owed = { type: 'send-after-save', to, messageType, agrees };
  }

  /** §5.1. A pre-vote names a term that its sender has not entered. */
  compareTerms(messageTerm: number, isPreVote = false): Comparison<'term'>['result'] {
    const currentTerm = this.turn.node.term;
    return this.judge('term', (rules) => ({
      messageTerm,
      currentTerm,
      isPreVote,
      result: rules.compareTerms(messageTerm, currentTerm),
    }));
  }

  answersStaleTerm(): boolean {
    return this.require('answer-stale-term', (rules) => rules.repliesToStaleTerm());
  }

  leads(isRequest = false): boolean {
    const { role, term, leader } = this.turn.node;
    return this.judge('leads', (rules) => ({ role, term, leader, isRequest, result: rules.actsAsLeader(role) }));
  }

  /** TypeScript does not see that a check of a generic kind is one of the union. */
  #add<Kind extends CheckKind>(check: CheckOf<Kind>): void;
  #add(check: Check): void {
    this.checks.push(check);
    this.deciding = check;
  }
}

const singleSabotages = new Map<SabotageName, Rules>();

function rulesWith(sabotage: SabotageName): Rules {
  const rules = singleSabotages.get(sabotage) ?? rulesOf([sabotage]);
  singleSabotages.set(sabotage, rules);
  return rules;
}
