import { useStore } from 'zustand';
import { pluralize } from '../../core/base/text.ts';
import { countDevices } from '../../play/narration/names/devices.ts';
import { usePlayground } from '../state/hooks.ts';
import { useIsEditingLogs, usePlace } from '../state/places.ts';
import { SabotageMark } from './registry.ts';
import { sharedLinkStore } from '../state/shared-link.ts';
import { lazyPart } from '../state/lazy-part.tsx';

const TaglineButtons = lazyPart('The way back', async () => (await import('./tagline-buttons.tsx')).TaglineButtons);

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
      {title !== undefined && <TaglineButtons />}
    </p>
  );
}
