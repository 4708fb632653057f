import { isServedPage } from '../../play/control/remote/served-page.ts';

/** `name` is the subject. A reload would lose a page whose node is gone, although it still works with the other nodes. */
export function describeLoadFailure(name: string): string {
  return isServedPage()
    ? `${name} could not be loaded, because the machine that served this page does not answer. Keep this page open, and try again when it is back.`
    : `${name} could not be loaded from the server of this page: try again, or reload the page.`;
}
