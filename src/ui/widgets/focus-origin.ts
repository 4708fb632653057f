// A click leaves the focus behind on a button or a node, but the next key is not meant for that element. `:focus-visible` cannot
// tell, because a browser turns it on with that very key.

/** Escape is not among them: it returns the focus to the button that a click has pressed. */
const MOVES_FOCUS = /^(Tab|Enter|Arrow.+|Home|End|ContextMenu)$/;

let isPointing = false;
let isByPointer = false;

/** Starts to note how the focus moves. */
export function watchFocusOrigin(): void {
  const options = { capture: true };
  addEventListener(
    'pointerdown',
    () => {
      isPointing = true;
      isByPointer = true;
    },
    options,
  );
  addEventListener(
    'keydown',
    ({ key }) => {
      if (MOVES_FOCUS.test(key)) isPointing = false;
      // It shows that the person knows where the focus is.
      if (key === 'Enter') isByPointer = false;
    },
    options,
  );
  addEventListener(
    'focusin',
    () => {
      isByPointer = isPointing;
    },
    options,
  );
}

/** True if a mouse or a finger has put the focus where it is. */
export function isFocusByPointer(): boolean {
  return isByPointer;
}
