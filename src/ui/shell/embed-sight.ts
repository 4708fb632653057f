import { pageGate } from '../../play/control/run/frame-gate.ts';

/**
 * Stops the page while its frame is out of sight: scrolled away, not displayed, or in a hidden tab. Browsers withhold animation
 * frames only from some frames of other origins, whereas an IntersectionObserver reports on all of them.
 */
export function watchSight(): void {
  let isOnScreen = false;
  const update = (): void => pageGate.setInSight(isOnScreen && !document.hidden);
  // The page itself has no height until it is drawn.
  const area = document.createElement('div');
  area.className = 'embed-area';
  document.body.append(area);
  const observer = new IntersectionObserver(
    (entries) => {
      // `isIntersecting` is also true for the next slide, which only touches the edge of the window.
      isOnScreen = (entries.at(-1)?.intersectionRatio ?? 0) > 0;
      update();
    },
    { threshold: [0, 0.01] },
  );
  observer.observe(area);
  document.addEventListener('visibilitychange', update);
  update();
}
