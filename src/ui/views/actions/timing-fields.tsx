import { type SyntheticEvent, useState } from 'react';
import { timingWarning } from '../../../timeline/analysis/diagnosis.ts';
import type { Timing } from '../../../timeline/run/action.ts';
import { usePlayground } from '../../shell/hooks.ts';
import { NumberField, numbersOf } from '../../widgets/number-field.tsx';
import './timing-fields.css';

const MAX_MS = 60_000;

const TIMING_NOTE =
  'A follower starts an election if it hears no leader for a random time in this range. ' +
  'A shorter timeout shortens an outage, but delayed heartbeats then start more elections (§5.2).';

interface TimingFieldsProps {
  readonly initial: Timing;
  /** False if they are for a single node. */
  readonly isShared?: boolean;
}

/** The fields of the election timeout and the heartbeat, with a warning if they are too close to each other or to the latency. */
export function TimingFields({ initial, isShared = true }: TimingFieldsProps) {
  const latency = usePlayground(({ view }) => view.world.network.latency);
  const disk = usePlayground(({ config }) => config.disk);
  const [timing, setTiming] = useState(initial);
  const warning = timingWarning(timing, latency, disk, isShared);
  const { electionTimeoutMs, heartbeatMs } = initial;
  const onInput = ({ currentTarget }: SyntheticEvent): void => {
    const form = currentTarget.closest('form');
    if (form === null) return;
    const next = timingFrom(numbersOf(form), initial);
    setTiming(next);
    const { min, max } = next.electionTimeoutMs;
    // The form stays open until this is mended.
    form
      .querySelector<HTMLInputElement>('input[name=max]')
      ?.setCustomValidity(min > max ? `The longest timeout must be at least ${min} ms.` : '');
  };
  return (
    <div className="timing-fields" onInput={onInput}>
      <NumberField
        name="min"
        label="Election timeout, from (ms)"
        initial={electionTimeoutMs.min}
        min={1}
        max={MAX_MS}
        step={1}
      />
      <NumberField
        name="max"
        label="Election timeout, to (ms)"
        initial={electionTimeoutMs.max}
        min={1}
        max={MAX_MS}
        step={1}
      />
      <NumberField name="heartbeat" label="Heartbeat every (ms)" initial={heartbeatMs} min={1} max={MAX_MS} step={1} />
      <p className={warning === undefined ? 'timing-note' : 'timing-note warning'} role="status">
        {warning ?? TIMING_NOTE}
      </p>
    </div>
  );
}

/** The values of the fields. Empty ones keep their initial value. */
export function timingFrom(
  valueOf: (name: string) => number | undefined,
  { electionTimeoutMs, heartbeatMs }: Timing,
): Timing {
  return {
    electionTimeoutMs: { min: valueOf('min') ?? electionTimeoutMs.min, max: valueOf('max') ?? electionTimeoutMs.max },
    heartbeatMs: valueOf('heartbeat') ?? heartbeatMs,
  };
}
