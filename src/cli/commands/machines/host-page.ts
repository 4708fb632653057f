import { machineIpOf, scopeOf } from '../../../adapter/protocol/hosted/address-scope.ts';
import { formatInvitation, type Invitation } from '../../../adapter/protocol/hosted/invitation.ts';
import type { LocalPage } from '../../../adapter/hosted/local-port.ts';
import { openBrowser } from '../../page/open-browser.ts';

export interface HostPageFlags {
  /** False with `--no-open`. */
  readonly open: boolean;
  readonly showSecret?: true;
}

/** The host's own page is served at the address of the invitation, and at a local address that does not change. */
export interface HostPage {
  readonly invitation: Invitation;
  readonly local: LocalPage;
  readonly hostSecret: string | undefined;
}

/** The links to the page, with the secret of the host. */
export function formatHostLinks({ invitation, local, hostSecret }: HostPage): { page: string; localPage: string } {
  return {
    page: formatInvitation(invitation, hostSecret),
    localPage: formatInvitation({ ...invitation, address: local.address }, hostSecret),
  };
}

/** Says how the host gets to its own page. It prints the links only on request, because a teacher projects the terminal. */
export function describeHostPage(flags: HostPageFlags, hostPage: HostPage): string {
  const use = 'Your own page can also stop joins and start over.';
  const address = flags.open ? chooseOpenedAddress(hostPage) : hostPage.local.address;
  const wayBack = `If you close it, open http://${address}/ in the same browser.`;
  if (flags.open && flags.showSecret !== true) {
    return `${use} If it does not open, start again with --show-secret.\n${wayBack}`;
  }
  const { page, localPage } = formatHostLinks(hostPage);
  return [
    `${use} Do not share it:`,
    `  ${localPage}`,
    'Or at the address of the invitation, where Runs is a separate list:',
    `  ${page}`,
    address === hostPage.local.address ? wayBack : `The second one opens now. ${wayBack}`,
  ].join('\n');
}

/** Undefined if the page is at its usual address. */
export function describeBusyPort({ address, usualAddress }: LocalPage): string | undefined {
  if (address === usualAddress) return undefined;
  return [
    `The port ${usualAddress} is in use, so this start serves your own page at http://${address}/ instead.`,
    `Your earlier lessons are in Runs at http://${usualAddress}/. To reach them, free that port and start again.`,
    'A lesson of this start will not be listed there, so export it before you stop.',
  ].join('\n');
}

/** Call it once, because an open page follows a move and a start-over, and a second tab would write a second recording. */
export function openHostPage(flags: HostPageFlags, hostPage: HostPage, createCode: () => string): void {
  if (!flags.open || !process.stdout.isTTY) return;
  openBrowser(formatInvitation({ ...hostPage.invitation, address: chooseOpenedAddress(hostPage) }, createCode()));
}

/** An invitation on loopback never moves, so its own address serves as well. */
function chooseOpenedAddress({ invitation, local }: HostPage): string {
  return scopeOf(machineIpOf(invitation.address) ?? '') === 'loopback' ? invitation.address : local.address;
}
