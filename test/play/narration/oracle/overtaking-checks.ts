import { isDeepStrictEqual as isEqual } from 'node:util';
import type { Checks } from './check.ts';
import { listUpTo } from './recording.ts';
import { livesOf } from './request-lives.ts';

export const overtakingChecks: Checks<'overtaking'> = {
  overtaking: {
    evidence: ['request-submitted', 'applied', 'request-ended'],
    needsSafety: true,
    judge({ requestId, operation, by, value }, { recording, step }) {
      const [first, second] = [requestId, by.requestId].map((id) => livesOf(recording).get(id));
      if (first === undefined || second === undefined) return { requestId: false };
      const [own, other] = [first, second].map(({ applied }) => applied.find(({ change }) => change !== undefined));
      if (own === undefined || other === undefined) return { applied: false };
      const changes = listUpTo(recording.applied, step).filter(({ change }) => change?.key === operation.key);
      const isAnsweredBefore = first.end?.outcome.type === 'committed' && first.end.step.number < second.step.number;
      return {
        operation: isEqual([operation, by.operation], [first.operation, second.operation]),
        key: operation.key === by.operation.key,
        sentFirst: first.step.number < second.step.number,
        appliedLast: other.entry.index < own.entry.index,
        overlap: !isAnsweredBefore,
        value: own.change?.value === value && other.change?.value !== value,
        // A node can apply further entries in the same step.
        stays: changes.includes(own) && changes.every((one) => one.entry.index <= own.entry.index || one.step === step),
      };
    },
  },
};
