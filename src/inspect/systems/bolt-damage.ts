import type { KnownMessage } from '../model/known-message.ts';

// etcd, Consul, Nomad and Vault all store in bbolt. So do other programs, so its lines do not tell the system.

type BoltMessage = Omit<KnownMessage, 'id' | 'steps'>;

const damage = { isFatal: true, isDataDamaged: true, isGeneric: true, weight: 'cause' } as const;

/** The errors of bbolt for a file without a valid header. A held lock gives `timeout`, which is not damage. */
export const BAD_HEADER = '(?:invalid database|checksum error|file size too small|version mismatch)';

export const damagedPages: BoltMessage = {
  ...damage,
  words: [
    'freepages: failed',
    'invalid freelist page',
    'invalid page type',
    'already freed',
    'self identifies as',
    'unexpected type/flags',
    'above high water mark',
    'cannot free page',
  ],
  pattern:
    /freepages: failed to get all reachable|invalid freelist page|invalid page type: \d|page \d+ already freed|but self identifies as|has unexpected type\/flags|pgid \(\d+\) above high water mark|cannot free page 0/,
  meaning:
    'The pages of the bbolt database are damaged. This often follows a power cut, or storage that loses synced writes.',
};

/**
 * bbolt maps its file into memory, so a page beyond the end is a fault and not an error. A nil pointer does not count, because the use of a
 * closed database causes that. `attachReasons` has added the function to the line.
 */
export const faultInBolt: BoltMessage = {
  ...damage,
  words: ['fatal error: ', 'panic: '],
  pattern:
    /(?:fatal error: fault|signal SIGBUS|runtime error: (?:index|slice bounds) out of range).* in \S+\/b?bolt[./]/,
  meaning:
    'The process crashed while it read its bbolt database. Usually the file is cut short or damaged, or the disk cannot read it.',
};

/** bbolt walks all pages when it opens a file. The goroutine that waits for the errors of that walk is the newest, so it is printed last. */
export const PAGE_WALK = /\/b?bolt\.\(\*DB\)\.freepages/;
