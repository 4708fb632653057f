const CONTROL = 'button, a[href], summary, [role="button"], [role^="menuitem"], [role="option"]';

/** The limits of two presses that belong together, where the browser does not count them. */
const DOUBLE_MS = 300;
const DOUBLE_PX = 16;

interface Press {
  readonly event: PointerEvent;
  readonly control: Element | null;
  /** The icon and the state of the control. */
  readonly face: string;
}

function readPress(event: PointerEvent): Press {
  const control = event.target instanceof Element ? event.target.closest(CONTROL) : null;
  const states = ['pressed', 'expanded', 'checked'].map((state) => control?.getAttribute(`aria-${state}`));
  return { event, control, face: [control?.querySelector('svg')?.innerHTML, ...states].join() };
}

/** People press Step, Undo and Next in quick succession. */
function isRepetition(first: Press, { control, face }: Press): boolean {
  return control === first.control && face === first.face && control?.matches('.icon-button, [data-repeats]') === true;
}

/**
 * Makes a double click on any control act once. Its second click would reverse the first, or hit whatever has taken the control's
 * place. Only an unchanged icon button, or a button with `data-repeats`, gets both clicks.
 */
export function guardDoubleClicks(): void {
  let last: Press | undefined;
  let isSurplus = false;
  let isDoubleTap = false;
  const notePress = (event: PointerEvent): void => {
    const [first, second] = [last, readPress(event)];
    last = second;
    isSurplus = false;
    if (!first?.control || isRepetition(first, second)) return;
    isSurplus = Math.hypot(event.clientX - first.event.clientX, event.clientY - first.event.clientY) < DOUBLE_PX;
    const isQuick = isSurplus && event.timeStamp - first.event.timeStamp < DOUBLE_MS;
    isDoubleTap = isQuick && event.pointerType === 'touch';
    // A menu or a dialog closes at the press already, which has no count.
    const closes =
      event.target instanceof Element && event.target.closest('.scrim, [aria-haspopup][aria-expanded="true"]');
    if (isQuick && closes) event.stopPropagation();
  };
  const dropSurplus = (event: MouseEvent): void => {
    if (!isSurplus || !(event.detail === 2 || (isDoubleTap && event.detail === 1))) return;
    event.preventDefault();
    event.stopPropagation();
  };
  addEventListener('pointerdown', notePress, true);
  for (const type of ['mousedown', 'click', 'dblclick'] as const) addEventListener(type, dropSurplus, true);
}
