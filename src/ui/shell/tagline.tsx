import { ArrowLeft, Play, X } from 'lucide-react';
import { useStore } from 'zustand';
import { pluralize } from '../../base/text.ts';
import { countDevices } from '../../narration/names/devices.ts';
import { Button } from '../widgets/button.tsx';
import { useActions, usePlayground, usePlaygroundStore } from '../state/hooks.ts';
import { openPlace, useIsEditingLogs, usePlace } from '../state/places.ts';
import { SabotageMark } from './registry.ts';
import { returnToOwnCluster } from '../state/runs/own-cluster.ts';
import { hasOwnCluster } from '../../cluster/workers/browser-journal.ts';
import { sharedLinkStore } from '../state/shared-link.ts';

/** Describes the page, or what is special about the cluster: it is from a link, a story, a file or a program, it is real, or it breaks rules. */
export function Tagline() {
  const shared = useStore(sharedLinkStore);
  const name = usePlayground(
    ({ opened, challenge, view, clock: { file, real, program } }) =>
      // Alone, a title such as "No leader" would read as the state of the cluster.
      (opened !== undefined && challenge !== undefined ? `Challenge: ${opened}` : opened) ??
      (file ?? program)?.name ??
      (real?.hosted && `A real cluster on ${pluralize(countDevices(real.hosted, view.world.nodes), 'device')}`) ??
      (real && `Real cluster at ${real.address.replace(/^wss?:\/\//, '')}`),
  );
  const title = shared?.title ?? name;
  const sabotages = usePlayground(({ config }) => config.sabotages) ?? [];
  // A guest of a hosted cluster has no cluster of its own to go back to. The card of the cluster has Detach.
  const isHosted = usePlayground(({ clock }) => clock.real?.hosted !== undefined);
  // The card of a broken rule has the title, and the name of the rule needs the room.
  const showsHarm = usePlayground(({ harm }) => harm?.hasRule === false);
  const place = usePlace();
  const isEditingLogs = useIsEditingLogs();
  // The other places and the editor of logs show other clusters than that of Play.
  if (isEditingLogs || place !== 'play' || (title === undefined && sabotages.length === 0)) {
    return (
      <p className="header-tagline">
        <span>
          A live Raft cluster. <span className="header-dare">Try to break it.</span>
        </span>
      </p>
    );
  }
  return (
    <p className="header-tagline" data-special="" data-shared={shared && ''}>
      {title !== undefined && !showsHarm && (
        <span className="header-title one-line" title={title}>
          {title}
        </span>
      )}
      {sabotages.length > 0 && (
        <span className="header-broken">
          <SabotageMark names={sabotages} placeholder={<span className="one-line">Broken on purpose</span>} />
        </span>
      )}
      {shared !== undefined && <WatchButton fromUs={shared.startUs} />}
      {title !== undefined && !isHosted && <BackButton isShared={shared !== undefined} />}
    </p>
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

function BackButton({ isShared }: { readonly isShared: boolean }) {
  const isFirstVisit = usePlayground(({ opened }) => opened !== undefined) && !hasOwnCluster();
  const label = isFirstVisit ? 'Start my own cluster' : 'Back to my cluster';
  const actions = useActions();
  const store = usePlaygroundStore();
  const goBack = async (): Promise<void> => {
    await returnToOwnCluster(store, actions);
    openPlace('play');
  };
  return (
    <Button
      look="quiet"
      className="header-back"
      icon={isFirstVisit || isShared ? X : ArrowLeft}
      aria-label={label}
      title={
        isFirstVisit ? label : `${label}. If this page was closed or reloaded, it may restart as after a power failure.`
      }
      onClick={() => actions.attempt(goBack)}
    >
      <span className="header-detail">{label}</span>
    </Button>
  );
}
