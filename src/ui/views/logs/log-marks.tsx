export const logMarks = [
  { swatch: 'solid', label: 'committed', meaning: 'Solid: committed. A running node also knows it.' },
  { swatch: 'dashed', label: 'not committed', meaning: 'Dashed: not committed, or the node does not know it yet.' },
  { swatch: 'volatile', label: 'not on disk', meaning: 'Term without fill: not yet on the node’s disk.' },
  { swatch: 'match', label: 'match', meaning: 'Dot: match index, up to which the follower has the leader’s log.' },
  { swatch: 'next', label: 'next', meaning: 'Arrow: next index, which the leader sends next.' },
  { swatch: 'line', label: 'commit', meaning: 'Thin line: the node’s commit index.' },
  { swatch: 'bar', label: 'applied', meaning: 'Thick line: entries that the node has applied.' },
  { swatch: 'snapshot', label: 'snapshot', meaning: 'Hatched: entries replaced by a snapshot.' },
  {
    swatch: 'struck',
    label: 'overwritten',
    meaning: 'Struck out and fading: overwritten by the leader’s log.',
  },
  { swatch: 'probe', label: 'probing', meaning: 'Open arrow: one append at a time, until the logs agree.' },
  { swatch: 'block', label: 'snapshot', meaning: 'Block: the follower receives the snapshot first.' },
] as const;

export function Swatch({ of }: { readonly of: (typeof logMarks)[number]['swatch'] }) {
  const sign = of === 'volatile' || of === 'struck' ? '3' : '';
  return (
    <span className={`swatch ${of}`} aria-hidden="true">
      {sign}
    </span>
  );
}
