import { Download } from 'lucide-react';
import { use, useEffect, useRef, useState } from 'react';
import { PlaygroundContext } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { Button } from '../../widgets/button.tsx';
import { download } from '../../widgets/download.ts';
import { Segmented } from '../../widgets/segmented.tsx';
import { useTheme } from '../../widgets/theme.ts';
import { findAnimatedStretch } from './default-stretches.ts';
import { createDrawer, type Stretch } from './draw-picture.tsx';
import { NO_STRETCH, StretchFields, ThemeOption } from './picture-options.tsx';
import { PicturePreview, usePicture } from './picture-preview.tsx';
import { startOfFileName } from './file-name.ts';
import { SectionForm, type SectionProps } from './section.tsx';
import { secondsOf } from '../../../core/base/text.ts';
import { spacingOf } from '../../../core/timeline/view/spacing.ts';
import { measureAnimation } from './frames.ts';

const speeds = [
  { value: '0.01', label: '1/100 speed' },
  { value: '0.1', label: '1/10 speed' },
  { value: '1', label: 'Real time' },
] as const;

/** The longest animation that is offered at first, in real microseconds. */
const OFFERED_US = 10_000_000;
/** How much an animation of a failover shows before and after it. */
const MARGIN_US = 80_000;

export function AnimationSection({ playground, runName }: SectionProps) {
  const context = use(PlaygroundContext);
  const { clock } = playground;
  // Each offer replaces the fields, with what a person has typed into them.
  const [{ initial, offers }, setOffer] = useState(() => ({
    initial: findAnimatedStretch(playground, OFFERED_US),
    offers: 0,
  }));
  const [stretch, setStretch] = useState<Stretch | undefined>(initial);
  const [speed, setSpeed] = useState<(typeof speeds)[number]['value']>(
    (initial.toUs - initial.fromUs) * 10 <= OFFERED_US ? '0.1' : '1',
  );
  const [theme, setTheme] = useState(useTheme().theme);
  const [share, setShare] = useState<number>();
  const cancellation = useRef<AbortController>(undefined);
  useEffect(() => () => cancellation.current?.abort(), []);
  const drawn = usePicture(playground, 'ring', theme);
  const failover = lastFailover(playground);

  const save = async (animated: Stretch): Promise<string> => {
    if (context === undefined) throw new Error('The animation needs a PlaygroundContext above it.');
    cancellation.current = new AbortController();
    const { signal } = cancellation.current;
    const name = `${startOfFileName(playground, runName)}-ring-${secondsOf(animated.toUs)}s.gif`;
    const { animateRing } = await import('./animate.ts');
    const drawer = await createDrawer(context, theme);
    try {
      const gif = await animateRing(drawer, playground, { ...animated, speed: Number(speed) }, setShare, signal);
      download(name, 'image/gif', [gif.file]);
      return `Saved as ${name}. ${gif.remark ?? ''}`.trimEnd();
    } finally {
      drawer.dispose();
      setShare(undefined);
    }
  };
  const lengthS =
    stretch && measureAnimation(spacingOf(playground.liveTimeline), { ...stretch, speed: Number(speed) }) / 1_000;
  return (
    <SectionForm
      action="Save GIF"
      icon={Download}
      perform={stretch && (() => save(stretch))}
      subject={`${speed} ${theme} ${stretch?.fromUs} ${stretch?.toUs}`}
      remark={
        share !== undefined ? (
          <progress value={share} aria-label="Drawing the animation" />
        ) : lengthS === undefined ? (
          NO_STRETCH
        ) : (
          `The animation lasts ${lengthS.toFixed(1)} s.`
        )
      }
    >
      <div className="export-options">
        <Segmented label="Speed" choices={speeds} value={speed} onChange={setSpeed} />
        <ThemeOption theme={theme} onChange={setTheme} />
      </div>
      <PicturePreview picture={drawn} />
      <div className="export-options">
        <StretchFields key={offers} initial={initial} endUs={clock.nowUs} onChange={setStretch} />
        {failover !== undefined && (
          <Button
            look="link"
            onClick={() => {
              setOffer({ initial: failover, offers: offers + 1 });
              setStretch(failover);
            }}
          >
            Take the last failover
          </Button>
        )}
      </div>
    </SectionForm>
  );
}

/** From the loss of the last leader until its successor commits. Undefined after the first election alone. */
function lastFailover({ view, shownUs }: Playground): Stretch | undefined {
  const change = view.leaderChanges.at(-1);
  if (change === undefined || change.lostUs === 0) return undefined;
  const toUs = Math.min(shownUs, (change.committedUs ?? shownUs) + MARGIN_US);
  return { fromUs: Math.max(0, change.lostUs - MARGIN_US), toUs };
}
