import { useEffect, useState } from 'react';
import { describeTimeLeft, TimeLeft } from '../../core/base/time-left.ts';
import { usePlaygroundStore } from '../state/hooks.ts';
import { Translatable } from '../widgets/translatable.tsx';

/** With a fixed number of decimals, a run of months would stay at zero for minutes. */
const THREE_DIGITS = { minimumSignificantDigits: 3, maximumSignificantDigits: 3 };

/** Tells the progress of a replay that takes more than a minute in words, because its bar hardly moves. `share` is 0 to 1. */
export function LongWait({ share }: { readonly share: number }) {
  const store = usePlaygroundStore();
  const [leftMs, setLeftMs] = useState<number>();
  useEffect(() => {
    const timeLeft = new TimeLeft();
    return store.subscribe(({ clock: { progress } }, before) => {
      if (progress === undefined || progress.share === before.clock.progress?.share) return;
      setLeftMs(timeLeft.estimateMs(progress.share, performance.now()));
    });
  }, [store]);
  if (leftMs === undefined) return null;
  return (
    <p className="long-wait">
      {`${(share * 100).toLocaleString('en', THREE_DIGITS)} % · `}
      <Translatable>{`At this speed, the rest takes ${describeTimeLeft(leftMs)}.`}</Translatable>
    </p>
  );
}
