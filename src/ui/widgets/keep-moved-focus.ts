/**
 * For `onCloseAutoFocus` of a popover, which returns the focus in a timer. A busy browser handles the next click first, and the
 * popover or menu of that click would close when it loses the focus.
 */
export function keepMovedFocus(event: Event): void {
  if (document.activeElement !== document.body) event.preventDefault();
}
