export interface MovedPage {
  /** The path in the repository of the page that replaces it, optionally with an anchor. */
  readonly to: string;
  /** The new places of sections, by their old anchors. Any other anchor is passed on to `to`. */
  readonly sections?: Readonly<Record<string, string>>;
}

/** Pages that a release had, by their former paths. Their addresses forward, so that links and bookmarks keep working. */
export const movedPages: Readonly<Record<string, MovedPage>> = {
  'docs/learn/practice.md': {
    to: 'docs/learn/learn.md#practice',
    sections: { 'the-answer': 'docs/learn/learn.md#practice' },
  },
  'docs/learn/presenting.md': { to: 'docs/learn/learn.md#presenting' },
  'docs/play/branches.md': { to: 'docs/play/timeline.md#undo' },
  'docs/play/diagram.md': { to: 'docs/play/timeline.md#the-diagram' },
  'docs/play/log-table.md': {
    to: 'docs/play/controls.md#the-table-of-logs',
    sections: { colours: 'docs/play/controls.md#the-table-of-logs', keys: 'docs/play/controls.md#the-table-of-logs' },
  },
  'docs/play/places.md': {
    to: 'docs/play/controls.md#places',
    sections: { 'while-a-run-opens': 'docs/play/controls.md#places' },
  },
  'docs/play/screen.md': {
    to: 'docs/play/controls.md',
    sections: {
      'when-does-the-clock-slow-down': 'docs/play/timeline.md#speed',
      'why-is-a-part-of-the-diagram-folded': 'docs/play/timeline.md#folded-time',
      'how-does-the-diagram-show-moves-by-hand': 'docs/play/timeline.md#moves-by-hand',
      'what-does-the-status-text-guarantee': 'docs/play/status.md#what-the-words-guarantee',
      'which-gestures-and-keys-are-there': 'docs/play/controls.md#gestures-and-keys',
      'how-do-i-reproduce-a-scenario-from-the-paper': 'docs/play/figure-2.md#reproduce-a-scenario-from-the-paper',
      'what-does-the-map-show': 'docs/play/regions.md#the-map',
      'which-entries-do-the-logs-show': 'docs/play/controls.md#entries',
      'what-does-the-timeline-keep': 'docs/play/timeline.md#episodes-and-events',
      'how-do-i-try-a-different-outcome': 'docs/play/timeline.md#try-a-different-outcome',
      'how-do-i-go-back-in-time': 'docs/play/timeline.md#undo',
      'what-do-the-logs-show': 'docs/play/controls.md#the-table-of-logs',
      'what-is-one-step': 'docs/play/timeline.md#steps',
      'what-does-undo-do': 'docs/play/timeline.md#undo',
      'which-requests-did-a-change-of-leader-delay':
        'docs/play/timeline.md#requests-that-a-change-of-leader-has-delayed',
    },
  },
};
