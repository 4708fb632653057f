import type { LoggedServer } from '../diagnosis/logs/logged-server.ts';
import type { Trouble } from '../diagnosis/logs/trouble.ts';
import type { Phrase } from '../model/phrase.ts';
import type { Step } from '../model/step.ts';

/**
 * Returns the place among the steps at which to unseal the servers, if there is a reason to. A sealed server refuses connections and
 * shows no index. So a recovery would take it for lost, although it can have the newest data.
 */
export function findUnsealPlace(
  steps: readonly Step<Phrase>[],
  trouble: Trouble | undefined,
  servers: readonly LoggedServer[],
): number | undefined {
  if (['sealed', 'maybe-sealed', 'unreachable-refused'].includes(trouble?.id ?? '')) return 0;
  const isSuspected =
    trouble?.wayOut === 'lostPeer' || servers.some(({ seal, outage }) => (seal.sealed ?? outage) !== undefined);
  const recovery = steps.findIndex(
    (step) => step.risk === 'destroys' && (isSuspected || step.requires.fact !== 'others-have-majority'),
  );
  if (recovery !== -1) return recovery;
  return isSuspected && steps.length > 0 ? steps.length : undefined;
}
