import { isServedPage } from '../../play/control/remote/served-page.ts';

/**
 * `name` is the subject. A reload would lose a page whose node is gone, although it still works with the other nodes. But some
 * browsers remember a failed `import()` until a reload.
 */
export function describeLoadFailure(name: string): string {
  return isServedPage()
    ? `${name} could not be loaded from the machine that served this page. Keep this page open, and try again when that machine is back. If it still fails then, reload the page.`
    : `${name} could not be loaded from the server of this page: try again, or reload the page.`;
}
