import * as v from 'valibot';
import { CUT_OFF, isSecret, parseInvitation } from '../../../adapter/protocol/hosted/invitation.ts';
import { describeLoss, MachineConnection, MachineError } from '../../../adapter/protocol/hosted/machine-connection.ts';
import { admittedTabSchema, startedOverSchema } from '../../../adapter/protocol/hosted/machine-protocol.ts';
import { webStorage } from '../browser/stored-names.ts';
import { ClusterError } from '../cluster-error.ts';
import { addHostAdvice } from './host-advice.ts';
import type { SeatMemory } from './hosted-attachment.ts';
import type { HostedAccess } from './hosted-link.ts';
import { hasHostSecret } from './recording/page-secrets.ts';
import { keepKeysBefore } from './recording/recording-keys.ts';

const USED_LINK =
  'This link to the host’s page is used or has expired. Start whitewater host again to get a new one, or reload to go on as a guest.';

/**
 * Stores the invitation that this tab has opened, if any. The secret of the host is replaced only by one that the host confirms, so no
 * link from a guest can erase it. Rejects with a {@link ClusterError}.
 */
export async function findHostedAccess(): Promise<HostedAccess> {
  const opened = webStorage.openedInvitation.read() ?? '';
  if (opened === '') return readHostedAccess();
  const invitation = parseInvitation(`${location.host}/${opened}`);
  const offered = /&host=(\w{1,128})/.exec(opened)?.[1];
  if ('secret' in invitation) storeInvitation(invitation.secret, offered !== undefined || hasHostSecret());
  const isUsed = 'secret' in invitation && offered !== undefined && !(await takeHostSecret(offered));
  webStorage.openedInvitation.write('');
  if ('error' in invitation) throw new ClusterError(invitation.error);
  if (isUsed && !(await isHostsBrowser())) throw new ClusterError(USED_LINK);
  return readHostedAccess();
}

function storeInvitation(secret: string, isHost: boolean): void {
  keepKeysBefore(secret, isHost);
  webStorage.invitation.write(secret);
}

/** Resolves to false if `offered` is neither the secret of the host nor a valid code for it. */
async function takeHostSecret(offered: string): Promise<boolean> {
  try {
    const hostSecret = await askServer({ ...readHostedAccess(), hostSecret: offered }, async (server) =>
      server.isHost ? offered : v.parse(v.string(), await server.request({ type: 'redeem-code', code: offered })),
    );
    webStorage.hostSecret.write(hostSecret);
    return true;
  } catch (error) {
    if (error instanceof MachineError && error.isRefusal) return false;
    throw error;
  }
}

/** Resolves to true if the host serves this page, and accepts the secret that this browser has. */
export async function isHostsBrowser(): Promise<boolean> {
  try {
    return await askServer(readHostedAccess(), ({ isHost }) => isHost);
  } catch {
    return false;
  }
}

/** Starts over without a connection to any guest. Resolves when the new cluster answers. */
export async function startOverAlone(): Promise<void> {
  const answer = await askServer(readHostedAccess(), (server) => server.request({ type: 'start-over' }));
  await enterNewCluster(v.parse(startedOverSchema, answer));
}

/** The new cluster needs a second or two until it answers. */
const START_ATTEMPTS = 30;
const START_INTERVAL_MS = 500;

/** Stores the secrets of a cluster that the host is starting, and waits for it. Rejects with a {@link ClusterError}. */
export async function enterNewCluster({ secret, hostSecret }: v.InferOutput<typeof startedOverSchema>): Promise<void> {
  storeInvitation(secret, true);
  webStorage.hostSecret.write(hostSecret);
  for (let attempt = 1; attempt <= START_ATTEMPTS; attempt += 1) {
    await new Promise((resolve) => setTimeout(resolve, START_INTERVAL_MS));
    if (await isHostsBrowser()) return;
  }
  throw new ClusterError(`The new cluster does not answer at ${location.host}. See the terminal of the host.`);
}

/** Uses a connection of its own to the machine that serves this page. */
async function askServer<Answer>(
  access: HostedAccess,
  ask: (server: MachineConnection) => Answer | Promise<Answer>,
): Promise<Answer> {
  const openSocket = (url: string): WebSocket => new WebSocket(url);
  const server = new MachineConnection({ ...access, isPage: false, openSocket, onState: () => undefined });
  try {
    const first = await server.first;
    if (typeof first === 'string') throw new ClusterError(describeLoss(first, access.address));
    return await ask(server);
  } finally {
    server.close();
  }
}

/** Throws a {@link ClusterError} if this browser has no whole invitation for the machine that serves the page. */
function readHostedAccess(): HostedAccess {
  const [secret = '', hostSecret = ''] = [webStorage.invitation.read(), webStorage.hostSecret.read()];
  if (secret === '') {
    const advice = 'Scan its code, or open the whole link that whitewater host prints.';
    throw new ClusterError(addHostAdvice(`This cluster needs an invitation. ${advice}`, location.host));
  }
  if (!isSecret(secret)) throw new ClusterError(CUT_OFF);
  return {
    address: `${location.hostname}:${location.port === '' ? 80 : location.port}`,
    secret,
    hostSecret: hostSecret === '' ? undefined : hostSecret,
  };
}

export const browserSeats: SeatMemory = {
  read(cluster) {
    try {
      return v.parse(v.array(admittedTabSchema), JSON.parse(webStorage.seats(cluster).read() ?? '[]'));
    } catch {
      return [];
    }
  },
  write(cluster, seats) {
    webStorage.seats(cluster).write(JSON.stringify(seats));
  },
};
