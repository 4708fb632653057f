import { formatInvitation } from '../../../adapter/protocol/hosted/invitation.ts';
import type { Machine } from '../../../adapter/hosted/machine.ts';
import { openBrowser } from '../../page/open-browser.ts';

export interface HostPageFlags {
  /** False with `--no-open`. */
  readonly open: boolean;
  readonly showSecret?: true;
}

/** Says how the host gets to its own page. It names `page` only on request, because a teacher projects the terminal. */
export function describeHostPage(flags: HostPageFlags, page: string): string {
  const use = 'Your own page can also stop joins and start over.';
  if (!flags.open || flags.showSecret === true) return `${use} Do not share it:\n  ${page}`;
  return `${use} If it does not open, start again with --show-secret.\nIf you close it, open the invitation in the same browser.`;
}

/** Returns a function that opens the host's page at each new address, because a browser keeps the secret for one address. */
export function createPageOpener(flags: HostPageFlags, createCode: () => string): (machine: Machine) => void {
  let opened: string | undefined;
  return ({ place, secret }) => {
    if (place === undefined || place.address === opened || !flags.open || !process.stdout.isTTY) return;
    opened = place.address;
    openBrowser(formatInvitation({ address: opened, secret }, createCode()));
  };
}
