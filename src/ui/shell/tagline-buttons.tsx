import { ArrowLeft, Play, X } from 'lucide-react';
import type { ReactNode } from 'react';
import { useStore } from 'zustand';
import { hasOwnCluster } from '../../play/control/workers/browser-journal.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../state/hooks.ts';
import { openPlayAfter } from '../state/places.ts';
import { returnToOwnCluster } from '../state/runs/own-cluster.ts';
import { questionOf, returnToQuestion } from '../state/runs/question-return.ts';
import { sharedLinkStore } from '../state/shared-link.ts';
import { Button } from '../widgets/button.tsx';

/** The buttons after the title of a cluster that is not the page's own. */
export function TaglineButtons(): ReactNode {
  const page = { store: usePlaygroundStore(), actions: useActions() };
  const shared = useStore(sharedLinkStore);
  // A guest of a hosted cluster has no cluster of its own to go back to. The card of the cluster has Detach.
  const isHosted = usePlayground(({ clock }) => clock.real?.hosted !== undefined);
  const question = usePlayground(questionOf);
  return (
    <>
      {shared !== undefined && <WatchButton fromUs={shared.startUs} />}
      {question !== undefined && (
        <Button
          look="quiet"
          className="header-back"
          icon={ArrowLeft}
          onClick={() => page.actions.attempt(() => returnToQuestion(page, question))}
        >
          Back to the question
        </Button>
      )}
      {!isHosted && <BackButton isSecond={shared !== undefined || question !== undefined} />}
    </>
  );
}

function WatchButton({ fromUs }: { readonly fromUs: number }) {
  const { playback } = useActions();
  return (
    <Button
      look="quiet"
      className="header-watch"
      icon={Play}
      aria-label="Watch from the start"
      onClick={() => playback.watch({ fromUs, speed: 'auto' })}
    >
      <span>
        Watch<span className="header-detail"> from the start</span>
      </span>
    </Button>
  );
}

function BackButton({ isSecond }: { readonly isSecond: boolean }) {
  const actions = useActions();
  const isBesideReal = usePlayground(({ clock }) => clock.real === undefined) && actions.clusters.isAttached;
  const isFirstVisit = usePlayground(({ opened }) => opened !== undefined) && !isBesideReal && !hasOwnCluster();
  const label = isBesideReal
    ? 'Back to the real cluster'
    : isFirstVisit
      ? 'Start my own cluster'
      : 'Back to my cluster';
  const store = usePlaygroundStore();
  const goBack = (): Promise<void> => openPlayAfter(returnToOwnCluster(store, actions));
  return (
    <Button
      look="quiet"
      className="header-back"
      icon={isFirstVisit || isSecond ? X : ArrowLeft}
      aria-label={label}
      title={
        isFirstVisit || isBesideReal
          ? label
          : `${label}. If this page was closed or reloaded, it may restart as after a power failure.`
      }
      onClick={() => actions.attempt(goBack)}
    >
      <span className="header-detail">{label}</span>
    </Button>
  );
}
