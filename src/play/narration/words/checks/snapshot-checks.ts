import { byteCount, countOf } from '../../../../core/base/text.ts';
import type { SnapshotChecks } from '../../../../core/raft/check.ts';
import { type CheckWordings, noted, OWN_RULE } from './check-wording.ts';

export const snapshotChecks: CheckWordings<keyof SnapshotChecks> = {
  'has-next-entry': {
    section: '§7',
    fact: ({ peer, nextIndex, baseIndex }) =>
      `nextIndex[${peer}] is ${nextIndex}, but it has discarded its log up to entry ${baseIndex}`,
    consequence: () => ', so it sends its snapshot',
    mark: noted,
  },
  'new-snapshot': {
    section: OWN_RULE,
    fact: ({ lastIndex, commitIndex }) =>
      `The snapshot ends at entry ${lastIndex}, ${lastIndex > commitIndex ? '' : 'not '}past its commitIndex ${commitIndex}`,
    action: (result) => (result ? 'take the snapshot' : 'keep what it has'),
  },
  'next-chunk': {
    section: 'variant of Figure 13',
    fact: ({ offset, heldBytes }) =>
      `It holds ${byteCount(heldBytes)} of this snapshot, ${offset === heldBytes ? 'and' : 'but'} the chunk starts at offset ${countOf(offset)}`,
  },
  'awaited-chunk': {
    section: 'variant of Figure 13',
    fact: ({ offset, result }) =>
      `It ${result ? 'waits' : 'does not wait'} for this answer to the chunk at offset ${countOf(offset)}`,
  },
  'snapshot-log': {
    section: 'Figure 13',
    fact: ({ last, ownTerm }) =>
      `Its log ${ownTerm === last.term ? 'has' : 'lacks'} the snapshot’s last entry (index ${last.index}, term ${last.term})`,
    consequence: ({ result }) => (result ? ', so later entries stay' : ', so the snapshot replaces the whole log'),
    mark: noted,
    action: (result) => (result ? 'keep the later entries' : 'discard its whole log'),
  },
  'own-snapshot': {
    section: '§7',
    fact: ({ index, previous, result }) => {
      const ends = `The snapshot of its store ends at entry ${index}`;
      if (result === true) {
        return `${ends}, which it has applied${previous > 0 ? `. Its last one ended at entry ${previous}` : ''}`;
      }
      return {
        'not-applied': `${ends}, which is not an applied entry of its log`,
        'nothing-new': `${ends}, so it holds nothing new`,
        'no-members': `${ends}, before any entry that names the members`,
        'too-large': 'The snapshot of its store is too large',
      }[result];
    },
  },
  compaction: {
    section: '§7',
    fact: ({ snapshotIndex, keepEntries }) =>
      `The snapshot replaces the log up to entry ${snapshotIndex}${keepEntries > 0 ? `, of which up to ${countOf(keepEntries)} should stay for slow followers` : ''}`,
    consequence: ({ snapshotIndex, keepEntries, lastApplied }) =>
      lastApplied < snapshotIndex - keepEntries
        ? `. It has applied only up to entry ${lastApplied}, so later entries stay`
        : undefined,
    mark: noted,
    action: (result, { lastApplied }) =>
      result > 0
        ? `discard its log up to entry ${result}${result > lastApplied ? ', which it has not applied' : ''}`
        : 'discard nothing',
  },
};
