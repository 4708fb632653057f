import { X } from 'lucide-react';
import { Popover } from 'radix-ui';
import { useRef, useState } from 'react';
import { useShown } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';
import { keepMovedFocus } from '../../widgets/keep-moved-focus.ts';
import { RingLegend } from './ring-legend.tsx';
import { placeWhy, type WhyPlace } from './why-place.ts';

const GAP_PX = 8;

/** The legend opens beside or below the stage, as "Why?" does, so that the marks that it explains stay in sight. */
export function LegendPopover() {
  const anchor = useRef<HTMLDivElement>(null);
  const [place, setPlace] = useState<WhyPlace>();
  useShown('legend', () =>
    setPlace(placeWhy(anchor.current?.getBoundingClientRect() ?? new DOMRect(), innerWidth, innerHeight)),
  );
  const close = (): void => setPlace(undefined);
  return (
    <Popover.Root open={place !== undefined} onOpenChange={close}>
      <Popover.Anchor
        ref={anchor}
        className="legend-anchor"
        data-room={place?.takesRoom === true ? place.side : undefined}
      />
      {place && (
        <Popover.Portal>
          <Popover.Content
            className="popover legend"
            aria-label="Legend"
            // The menu that opens the legend returns the focus to its button a moment later.
            onFocusOutside={(event) => event.preventDefault()}
            side={place.side}
            sideOffset={GAP_PX}
            align={place.side === 'right' ? 'start' : 'center'}
            alignOffset={GAP_PX}
            avoidCollisions={false}
            collisionPadding={GAP_PX}
            onCloseAutoFocus={keepMovedFocus}
          >
            <IconButton className="legend-close" icon={X} label="Close" onClick={close} />
            <RingLegend />
          </Popover.Content>
        </Popover.Portal>
      )}
    </Popover.Root>
  );
}
