import type { AttachedCluster } from '../cluster-switcher.ts';
import { ClusterError } from '../cluster-error.ts';
import { pageFrames } from '../run/clock.ts';
import { attachAddress, createNonce } from '../../../adapter/protocol/attach-protocol.ts';
import { openNodeSocket } from '../../member-worker/node-socket.ts';
import { HostedLink } from './hosted-link.ts';
import { browserSeats, findHostedAccess } from './hosted-page.ts';
import { probeParent } from './probe-parent.ts';
import { isHostedPage, readPageToken, savePageToken, servedAddress } from './served-page.ts';
import { RemoteCluster } from './remote-cluster.ts';
import { UnopenedError } from './remote-nodes.ts';
import { describeMissingAccess } from './local-network-access.ts';
import { browserMembers } from './browser-members.ts';
import { browserRecordings } from './recording/browser-recordings.ts';
import { noteUsedSecret } from './recording/page-secrets.ts';
import { createPageClock } from './page-clock.ts';
import { array, parse, string } from 'valibot';

/** Attaches this page to a cluster. The tab remembers an accepted token until it is closed. */
export async function attachFromPage(text: string, token?: string): Promise<AttachedCluster> {
  const parsed = attachAddress(text);
  if ('error' in parsed) throw new ClusterError(parsed.error);
  const { address } = parsed;
  const access = isHostedPage() && address === servedAddress() ? await findHostedAccess() : undefined;
  const knownToken = access?.secret ?? token ?? parsed.token ?? readPageToken(address);
  const cluster = await RemoteCluster.attach({
    address,
    token: knownToken,
    frames: pageFrames,
    openSocket: openNodeSocket,
    isBrowser: true,
    link: access && (await HostedLink.connect(access, (url) => new WebSocket(url), probeParent)),
    seats: browserSeats,
    recordings: browserRecordings,
    nowUs: createPageClock(),
    members: browserMembers,
    // Browsers offer `crypto.randomUUID` only to pages of this machine and to those with TLS.
    clientName: `page-${createNonce()}`,
  }).catch(async (error: unknown) => {
    const message = error instanceof UnopenedError ? await describeMissingAccess(address, error.message) : undefined;
    throw message === undefined ? error : new ClusterError(message, { cause: error });
  });
  if (knownToken !== undefined) noteUsedSecret(knownToken, access !== undefined);
  if (knownToken !== undefined && access === undefined) savePageToken(address, knownToken);
  return cluster;
}

/**
 * Fetches the files that this page can need from the node that serves it, one after the other, into the browser's cache. File
 * names hold a hash of the content, so the browser does not ask again and the page works on after its node is killed. In a lesson, a page
 * fetches only what it needs to play, to join and to export.
 */
export async function cachePageFiles(): Promise<void> {
  const list = await fetchFile(isHostedPage() ? 'lesson-parts.json' : 'parts.json');
  for (const path of parse(array(string()), await list.json())) {
    const link = isHostedPage() && isWebKit() ? createPreloadLink(path) : undefined;
    await (link === undefined ? (await fetchFile(path)).arrayBuffer() : loadLink(link));
  }
}

const isWebKit = (): boolean => /AppleWebKit(?!.*Chrome\/)/.test(navigator.userAgent);

/** Without a disk cache, as in a private tab, WebKit reuses a script or a style sheet only if it was requested as one. */
function createPreloadLink(path: string): HTMLLinkElement | undefined {
  if (!/\.(?:js|css)$/.test(path) || path.includes('/member-worker-')) return undefined;
  const kind = path.endsWith('.css') ? { rel: 'preload', as: 'style' } : { rel: 'modulepreload' };
  const link = Object.assign(document.createElement('link'), kind, { crossOrigin: '', href: path });
  return link.relList.supports(kind.rel) ? link : undefined;
}

function loadLink(link: HTMLLinkElement): Promise<unknown> {
  return new Promise((resolve, reject) => {
    link.addEventListener('load', resolve);
    link.addEventListener('error', () => reject(new Error(`${link.href} could not be loaded.`)));
    document.head.append(link);
  });
}

async function fetchFile(path: string): Promise<Response> {
  const response = await fetch(new URL(path, document.baseURI), { priority: 'low' });
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
  return response;
}
