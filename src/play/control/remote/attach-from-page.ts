import type { AttachedCluster } from '../cluster-switcher.ts';
import { ClusterError } from '../cluster-error.ts';
import { pageFrames } from '../run/clock.ts';
import { attachAddress, createNonce } from '../../../adapter/protocol/attach-protocol.ts';
import { openNodeSocket } from '../../member-worker/node-socket.ts';
import { HostedLink } from './hosted-link.ts';
import { browserSeats, findHostedAccess } from './hosted-page.ts';
import { probeParent } from './probe-parent.ts';
import { isHostedPage, servedAddress } from './served-page.ts';
import { RemoteCluster } from './remote-cluster.ts';
import { UnopenedError } from './remote-nodes.ts';
import { describeMissingAccess } from './local-network-access.ts';
import { browserMembers } from './browser-members.ts';
import { indexedDbStore } from './recording/indexed-db-store.ts';
import { noteUsedSecret } from './recording/page-secrets.ts';
import { createPageClock } from './page-clock.ts';
import { webStorage } from '../browser/stored-names.ts';

/** Attaches this page to a cluster. The tab remembers an accepted token until it is closed. */
export async function attachFromPage(
  text: string,
  token?: string,
  onSlowStorage?: () => void,
): Promise<AttachedCluster> {
  const parsed = attachAddress(text);
  if ('error' in parsed) throw new ClusterError(parsed.error);
  const { address } = parsed;
  const access = isHostedPage() && address === servedAddress() ? await findHostedAccess() : undefined;
  const knownToken = access?.secret ?? token ?? parsed.token ?? webStorage.token(address).read();
  const cluster = await RemoteCluster.attach({
    address,
    token: knownToken,
    frames: pageFrames,
    openSocket: openNodeSocket,
    isBrowser: true,
    link: access && (await HostedLink.connect(access, (url) => new WebSocket(url), probeParent)),
    seats: browserSeats,
    recordings: indexedDbStore,
    onSlowStorage,
    nowUs: createPageClock(),
    members: browserMembers,
    // Browsers offer `crypto.randomUUID` only to pages of this machine and to those with TLS.
    clientName: `page-${createNonce()}`,
  }).catch(async (error: unknown) => {
    const message = error instanceof UnopenedError ? await describeMissingAccess(address, error.message) : undefined;
    throw message === undefined ? error : new ClusterError(message, { cause: error });
  });
  if (knownToken !== undefined) noteUsedSecret(knownToken, access !== undefined);
  if (knownToken !== undefined && access === undefined) webStorage.token(address).write(knownToken);
  return cluster;
}
