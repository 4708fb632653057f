import * as v from 'valibot';
import { CUT_OFF, isSecret } from '../../attach/hosted/invitation.ts';
import { admittedTabSchema } from '../../attach/hosted/machine-protocol.ts';
import { readItem, writeItem } from '../browser/web-storage.ts';
import { ClusterError } from '../cluster-control.ts';
import type { SeatMemory } from './hosted-attachment.ts';
import type { HostedAccess } from './hosted-link.ts';
import { HOST_SECRET_KEY, INVITATION_KEY } from './served-page.ts';

/** Throws a {@link ClusterError} if this browser has no whole invitation for the machine that serves the page. */
export function readHostedAccess(): HostedAccess {
  const [secret = '', hostSecret = ''] = [INVITATION_KEY, HOST_SECRET_KEY].map((key) => readItem('localStorage', key));
  if (secret === '') {
    throw new ClusterError(
      'This cluster needs an invitation. Scan its code, or open the whole link that whitewater host prints.',
    );
  }
  if (!isSecret(secret)) throw new ClusterError(CUT_OFF);
  return {
    address: `${location.hostname}:${location.port === '' ? 80 : location.port}`,
    secret,
    hostSecret: hostSecret === '' ? undefined : hostSecret,
  };
}

const SEATS_PREFIX = 'whitewater.seats.';

export const browserSeats: SeatMemory = {
  read(cluster) {
    try {
      return v.parse(v.array(admittedTabSchema), JSON.parse(readItem('localStorage', SEATS_PREFIX + cluster) ?? '[]'));
    } catch {
      return [];
    }
  },
  write(cluster, seats) {
    writeItem('localStorage', SEATS_PREFIX + cluster, JSON.stringify(seats));
  },
};
