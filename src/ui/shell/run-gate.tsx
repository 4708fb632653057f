import { Activity, type ReactNode, useEffect, useRef, useState } from 'react';
import { webStorage } from '../../play/control/browser/stored-names.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../state/hooks.ts';
import type { Playground } from '../state/store.ts';
import { Button } from '../widgets/button.tsx';
import { replaceAddress } from '../widgets/browser-history.ts';
import { Translatable } from '../widgets/translatable.tsx';
import { LongWait } from './long-wait.tsx';
import './run-gate.css';

export function useHasRun(): boolean {
  return usePlayground(({ missingRun }) => missingRun === undefined);
}

/** Shows the parts that read the run only while it is there. They keep their state meanwhile, and requests to them wait. */
export function RunGate({ children }: { readonly children: ReactNode }) {
  const hasRun = useHasRun();
  useKeptFocus(hasRun);
  return (
    <>
      <Activity mode={hasRun ? 'visible' : 'hidden'}>{children}</Activity>
      {!hasRun && <MissingRunMessage />}
    </>
  );
}

/** A browser takes the focus from a hidden element, such as the button that has asked for the run. */
function useKeptFocus(hasRun: boolean): void {
  const store = usePlaygroundStore();
  const focused = useRef<Element | null>(null);
  useEffect(
    () =>
      store.subscribe((now, before) => {
        if (now.missingRun !== undefined && before.missingRun === undefined) focused.current = document.activeElement;
      }),
    [store],
  );
  useEffect(() => {
    if (!hasRun) return;
    if (document.activeElement === document.body && focused.current instanceof HTMLElement) {
      focused.current.focus({ preventScroll: true });
    }
    focused.current = null;
  }, [hasRun]);
}

/** After so many seconds without progress, the page offers other ways than to wait for a restore. */
const STALL_S = 15;

const messages = {
  starting: { title: 'Starting…', text: 'The page looks for a saved cluster.' },
  restoring: { title: 'Restoring…', text: 'The page restores the saved cluster.' },
  opening: { title: 'Opening…', text: 'The page plays the run up to the moment that it will show.' },
  stalled: { title: 'Still waiting', text: `The cluster has shown no progress for ${STALL_S} seconds.` },
  failed: { title: 'Not restored', text: 'Reload the page to try again.' },
} as const;

function messageOf({ missingRun, clock }: Playground): (typeof messages)[keyof typeof messages] {
  if (missingRun === 'failed') return messages.failed;
  if (clock.task === 'restoring') return messages.restoring;
  return clock.missingRun === undefined ? messages.opening : messages.starting;
}

/** True while a restore has stayed at one step for too long. It goes on meanwhile, because the storage may only be slow. */
function useIsStalled(): boolean {
  const step = usePlayground(({ clock, opened }) =>
    // A link or a challenge is played again after a reload, so its cluster waits for no saved run.
    clock.missingRun === 'awaited' || (clock.missingRun === undefined && opened !== undefined)
      ? `${clock.task} ${clock.progress?.share}`
      : undefined,
  );
  const [stalledStep, setStalledStep] = useState<string>();
  useEffect(() => {
    if (step === undefined) return undefined;
    const timer = setTimeout(() => setStalledStep(step), STALL_S * 1_000);
    return () => {
      clearTimeout(timer);
      setStalledStep(undefined);
    };
  }, [step]);
  return step !== undefined && step === stalledStep;
}

function MissingRunMessage() {
  const store = usePlaygroundStore();
  const actions = useActions();
  const isStalled = useIsStalled();
  const message = usePlayground((playground) => (isStalled ? messages.stalled : messageOf(playground)));
  const startAnew = (): void => {
    const isBeside = store.getState().opened !== undefined;
    if (isBeside) replaceAddress(location.pathname + location.search);
    // Only a reload ends all that the restore waits for, so the next page starts the new cluster.
    webStorage.startsAnew.write(isBeside ? 'link' : 'slot');
    location.reload();
  };
  const progress = usePlayground(({ clock }) => clock.progress);
  return (
    <div className="missing-run">
      {/* Each visit passes through the start, so that is not worth an announcement. */}
      <div role="status" aria-live={message === messages.starting ? 'off' : 'polite'}>
        <Translatable as="h2">{message.title}</Translatable>
        <Translatable as="p">{message.text}</Translatable>
      </div>
      <div className="missing-run-progress">
        {progress !== undefined && <progress aria-label="Progress" value={progress.share} />}
        {isStalled ? (
          <div className="missing-run-offers">
            <Button look="primary" onClick={() => location.reload()}>
              Try again
            </Button>
            <Button onClick={startAnew}>Start a new cluster</Button>
          </div>
        ) : (
          progress?.canStop === true && (
            <Button onClick={() => actions.attempt(() => store.getState().control.pause())}>Stop</Button>
          )
        )}
        {progress !== undefined && !isStalled && <LongWait share={progress.share} />}
      </div>
    </div>
  );
}
