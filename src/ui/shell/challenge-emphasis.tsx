import { type ReactNode, useMemo } from 'react';
import { EmphasisContext } from '../state/emphasis.ts';
import { usePlayground } from '../state/hooks.ts';

/** Gives the views the words of a challenge for its writes, and points at the damage while the winning moment is shown. */
export function ChallengeEmphasis({ children }: { readonly children: ReactNode }) {
  const labels = usePlayground(({ challenge }) => challenge?.labels);
  const point = usePlayground(({ challenge, cursor }) =>
    challenge?.win?.index === cursor ? challenge?.win?.targets : undefined,
  );
  const emphasis = useMemo(() => ({ point: point ?? [], hide: [], labels: labels ?? {} }), [point, labels]);
  return <EmphasisContext value={emphasis}>{children}</EmphasisContext>;
}
