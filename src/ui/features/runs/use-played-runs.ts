import { useEffect, useMemo, useState } from 'react';
import { errorMessage } from '../../../core/base/errors.ts';
import { type ListedRun, requireRun } from '../../../play/control/run/run-list.ts';
import type { Playing } from '../../../play/control/run/play-around.ts';
import { type Comparison, hasMoment, mapPair, playComparison, playPart } from './play-compared.ts';

interface Played<Result> {
  /** Undefined while the runs are played. */
  readonly result: Result | undefined;
  readonly share: number;
  readonly problem: string | undefined;
}

export function useComparison(one: ListedRun, other: ListedRun): Played<Comparison> {
  const play = useMemo(
    () => async (playing: Playing) => playComparison([requireRun(one), requireRun(other)], playing),
    [one, other],
  );
  return usePlaying(play);
}

/** The events of both runs around a moment. Runs that are too long to hold all their events are played again for it. */
export function usePart({ runs, endUs, parts }: Comparison, atUs: number): Played<Comparison['parts'][number]> {
  const [wantedUs, setWantedUs] = useState<number>();
  const play = useMemo(() => {
    const extended = mapPair(runs, ({ run }) => ({ ...run, untilUs: endUs }));
    return wantedUs === undefined ? undefined : (playing: Playing) => playPart(extended, wantedUs, playing);
  }, [runs, endUs, wantedUs]);
  const played = usePlaying(play);
  const result = [...parts, played.result].find((part) => part !== undefined && hasMoment(part, atUs));
  if (result === undefined && wantedUs !== atUs) setWantedUs(atUs);
  return { ...played, result };
}

/** Keeps the last result until `play` has a new one. */
function usePlaying<Result>(play: ((playing: Playing) => Promise<Result>) | undefined): Played<Result> {
  const [result, setResult] = useState<Result>();
  const [share, onProgress] = useState(0);
  const [problem, setProblem] = useState<string>();
  useEffect(() => {
    const stop = new AbortController();
    play?.({ signal: stop.signal, onProgress }).then(setResult, (error: unknown) => {
      if (!stop.signal.aborted) setProblem(errorMessage(error));
    });
    return () => stop.abort();
  }, [play]);
  return { result, share, problem };
}
