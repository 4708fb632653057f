import { explain } from '../../../core/check/linearizability/explain.ts';
import { checkHistory, groupByKey } from '../../../core/check/linearizability/linearizability-checker.ts';
import type { SearchLimits } from '../../../core/check/linearizability/search.ts';
import type { Finding } from '../rules/exam-rules.ts';
import { type ClientRequest, type Clients, describeAnswer, describeOperation } from './clients.ts';

/** Other clusters wait during the search, so it is kept short. */
const limits: SearchLimits = { maxConfigurations: 200_000, maxCacheWords: 1 << 22, maxStates: 100_000 };

/** A history that is not linearizable. */
export interface Contradiction extends Finding {
  /** When it stops being linearizable. */
  readonly atUs: number;
  /** The requests that contradict each other, or that were refused although the culprit shows their value. */
  readonly requests: readonly ClientRequest[];
}

/** Returns 'unknown' if the search takes too long. */
export function judgeClients({ history, requests }: Clients): Contradiction | 'unknown' | undefined {
  const verdict = checkHistory(history, { initial: undefined, limits });
  if (verdict.type !== 'not-linearizable') return verdict.type === 'unknown' ? 'unknown' : undefined;
  const rule = 'not-linearizable';
  const explanation = explain(groupByKey(history).get(verdict.key) ?? [], undefined);
  const onKey = requests.filter(({ operation }) => String(operation.key) === verdict.key);
  const culprit = onKey.find(({ invokedAt }) => invokedAt === explanation?.culprit.invokedAt);
  if (explanation === undefined || culprit === undefined) {
    const what = `No order of the requests for key ${verdict.key} explains their answers.`;
    return { rule, node: onKey[0]?.node ?? '', what, atUs: Infinity, requests: onKey };
  }
  const seen = culprit.outcome.type === 'saw' ? culprit.outcome.value : undefined;
  const isRefusedSource = ({ operation, outcome }: ClientRequest): boolean =>
    outcome.type === 'none' &&
    operation.type !== 'read' &&
    (operation.type === 'cas' ? operation.to : operation.value) === seen;
  const involved = onKey.filter(
    (request) =>
      isRefusedSource(request) ||
      explanation.stretch.operations.some(({ invokedAt }) => invokedAt === request.invokedAt),
  );
  const others = involved.filter((request) => request !== culprit);
  const other = others.find(isRefusedSource) ?? others.at(-1);
  const tell = (request: ClientRequest): string =>
    `request to ${request.node} to ${describeOperation(request.operation)} ${describeAnswer(request)}`;
  const what =
    other === undefined
      ? `A ${tell(culprit)}, which no earlier request explains.`
      : `A ${tell(other)}. ${other.returnedAt < culprit.invokedAt ? 'Afterwards' : 'But'} a ${tell(culprit)}. No order of the requests explains that.`;
  return { rule, node: culprit.node, what, atUs: culprit.returnedAt, requests: involved };
}
