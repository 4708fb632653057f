import './diagram-key.css';

/** Samples of the marks, 28 by 14 pixels. */
export const keyMarks = [
  { name: 'leader', meaning: 'The leader. Colour is the term.', path: 'M5 7H23' },
  { name: 'replaced', meaning: 'An old leader that has been replaced', path: 'M5 7H23' },
  { name: 'candidate', meaning: 'A candidate', path: 'M0 7H28' },
  { name: 'follower', meaning: 'A follower', path: 'M0 7H28' },
  { name: 'crash', meaning: 'A node stops, or becomes unreachable', path: 'M10 3l8 8M18 3l-8 8' },
  { name: 'paused', meaning: 'A paused node', path: 'M0 7H28' },
  { name: 'split', meaning: 'A split network, with its borders', path: 'M0 7H28' },
  { name: 'away', meaning: 'The page was away', path: 'M0 0H28V14H0z' },
  { name: 'outage', meaning: 'No write could commit', path: 'M0 7H28' },
  { name: 'stall', meaning: 'A stall: writes wait, and none is acknowledged', path: 'M0 7H28' },
  { name: 'rate', meaning: 'Commits over time', path: 'M0 14V6H12V12H18V4H28V14z' },
  { name: 'message', meaning: 'A message', path: 'M6 1L22 13' },
  { name: 'reply', meaning: 'A reply on the running clock', path: 'M6 13L22 1' },
  {
    name: 'waiting',
    meaning: 'A message that still waits',
    path: 'M1 7h2m3 0h2m3 0h2m3 0h2a4 4 0 0 0 8 0a4 4 0 0 0-8 0',
  },
  { name: 'lost', meaning: 'A message that did not reach this lane', path: 'M2 2L16 8M13 5l6 6M19 5l-6 6' },
  { name: 'commit', meaning: 'The node commits up to an index', path: 'M14 4l4 7h-8z' },
  { name: 'overwritten', meaning: 'Entries of the node are overwritten', path: 'M14 3l5 8h-10z' },
  { name: 'request', meaning: 'A request, until it ends', path: 'M0 3H28V11H0z' },
  { name: 'failed', meaning: 'Its outcome is failed or unknown', path: 'M0 3H28V11H0z' },
  { name: 'fold', meaning: 'Quiet time, folded', path: 'M0 9l4-4 4 4 4-4 4 4 4-4 4 4 4-4' },
] as const;

/** The meaning of the marks of the diagram. */
export function DiagramKey() {
  return (
    <div className="diagram-key">
      <h2>Key</h2>
      <ul>
        {keyMarks.map(({ name, meaning, path }) => (
          <li key={name}>
            <svg viewBox="0 0 28 14" width="28" height="14" aria-hidden="true" data-mark={name}>
              <path d={path} />
            </svg>
            {meaning}
          </li>
        ))}
      </ul>
      <p className="note">Zoom in, or drag the diagram larger, to see every message. Click a mark to see its causes.</p>
    </div>
  );
}
