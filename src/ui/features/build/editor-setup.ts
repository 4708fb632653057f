import { acceptCompletion, autocompletion, closeBrackets, closeBracketsKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { typescriptLanguage } from '@codemirror/lang-javascript';
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { highlightSelectionMatches, search, searchKeymap } from '@codemirror/search';
import { EditorState, type Extension } from '@codemirror/state';
import { EditorView, highlightActiveLineGutter, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { completeCode } from './completion.ts';

// Red is left for errors.
const colors = HighlightStyle.define([
  { tag: tags.comment, color: 'var(--ink-soft)' },
  { tag: [tags.keyword, tags.modifier, tags.self], color: 'var(--term-0)' },
  { tag: [tags.string, tags.number, tags.bool, tags.null], color: 'var(--term-1)' },
  { tag: [tags.typeName, tags.className], color: 'var(--accent)' },
  { tag: tags.definition(tags.propertyName), fontWeight: '600' },
]);

const theme = EditorView.theme({
  '&': { height: '100%', color: 'var(--ink)', fontSize: 'var(--text-2)' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--mono)', fontVariantLigatures: 'none', lineHeight: '21px' },
  '.cm-content': { padding: 'var(--space-2) 0 40vh', caretColor: 'var(--ink)' },
  // A wrapped line goes on indented.
  '.cm-line': { paddingLeft: 'calc(var(--space-2) + 6ch)', textIndent: '-6ch' },
  '.cm-gutters': { border: '0', background: 'var(--paper)', color: 'var(--ink-soft)', fontSize: 'var(--text-1)' },
  '.cm-lineNumbers .cm-gutterElement': { minWidth: '40px', paddingRight: 'var(--space-1)' },
  '.cm-activeLineGutter': { background: 'none' },
  '&.cm-focused .cm-activeLineGutter': { color: 'var(--ink)', fontWeight: '700' },
  '.cm-selectionMatch, .cm-searchMatch, &.cm-focused .cm-matchingBracket': { background: 'var(--line-soft)' },
  '.cm-searchMatch-selected': { outline: '2px solid var(--accent)' },
  '.cm-lintRange-error': {
    background: 'var(--broken-wash)',
    textDecorationLine: 'underline',
    textDecorationStyle: 'wavy',
    textDecorationColor: 'var(--broken)',
  },
  '.cm-tooltip': {
    maxWidth: '60ch',
    border: '0',
    borderRadius: 'var(--radius)',
    background: 'var(--paper-2)',
    boxShadow: 'var(--shadow)',
  },
  '.cm-diagnostic-error': { borderLeftColor: 'var(--broken)' },
  '.cm-panels': { zIndex: '1', borderColor: 'var(--line-soft)', background: 'var(--paper)', color: 'var(--ink)' },
  '.cm-lintRange-warning': {
    background: 'var(--warned-wash)',
    textDecorationLine: 'underline',
    textDecorationStyle: 'dotted',
    textDecorationColor: 'var(--warned)',
  },
  // The colours of code have too little contrast on a wash.
  '.cm-lintRange span': { color: 'inherit' },
  '.cm-diagnostic-warning': { borderLeftColor: 'var(--warned)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': {
    maxHeight: '204px',
    padding: 'var(--space-1)',
    fontFamily: 'var(--mono)',
  },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li': {
    padding: '0 var(--space-2)',
    borderRadius: 'var(--radius-small)',
    lineHeight: '28px',
  },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]': {
    background: 'var(--accent-wash)',
    color: 'var(--ink)',
  },
  '.cm-completionMatchedText': { fontWeight: '700', textDecoration: 'none' },
  '.cm-completionDetail': { marginLeft: '0', color: 'var(--ink-soft)', fontStyle: 'normal' },
  '.cm-tooltip.cm-completionInfo': { padding: 'var(--space-2) var(--space-3)' },
  '.cm-panel.cm-search': { padding: 'var(--space-1) 36px var(--space-1) var(--space-3)' },
  '.cm-panel.cm-search :is(.cm-button, .cm-textfield, label)': {
    display: 'inline-block',
    position: 'relative',
    height: '28px',
    minHeight: '0',
    margin: '0 2px var(--space-1) 0',
    padding: '0 var(--space-2)',
    border: '0',
    borderRadius: 'var(--radius-small)',
    background: 'none',
    color: 'var(--ink-soft)',
    font: 'var(--text-2) / 28px var(--sans)',
    verticalAlign: 'top',
  },
  '.cm-panel.cm-search input.cm-textfield': { width: '148px', border: '1px solid var(--line)', color: 'var(--ink)' },
  '.cm-panel.cm-search :is(.cm-button, label):hover': { background: 'var(--wash)', cursor: 'pointer' },
  // The label of a checkbox looks like a button that stays pressed.
  '.cm-panel.cm-search label input': {
    position: 'absolute',
    inset: '0',
    width: '100%',
    height: '100%',
    margin: '0',
    border: '0',
    borderRadius: 'inherit',
    background: 'none',
    appearance: 'none',
  },
  '.cm-panel.cm-search label:has(:checked)': {
    background: 'var(--accent-wash)',
    color: 'var(--accent)',
    boxShadow: 'inset 0 0 0 1px',
  },
  '.cm-panel.cm-search button[name=select]': { display: 'none' },
  '.cm-panel.cm-search [name=close]': {
    right: 'var(--space-2)',
    width: '28px',
    height: '28px',
    color: 'var(--ink-soft)',
    fontSize: 'var(--text-4)',
  },
  // Safari on a phone zooms in on a field with smaller type.
  '@media (pointer: coarse)': {
    '.cm-content, .cm-panel.cm-search input.cm-textfield': { fontSize: 'var(--text-3)' },
  },
});

/** CodeMirror would scroll the page too, and push the verdict off the screen of a phone. */
const centerWithinEditor = EditorView.scrollHandler.of((view, { head }, { y }) => {
  if (view.hasFocus || y !== 'center') return false;
  const { top, height } = view.lineBlockAt(head);
  view.scrollDOM.scrollTop = top + view.documentPadding.top + (height - view.scrollDOM.clientHeight) / 2;
  return true;
});

export const editorSetup: Extension = [
  typescriptLanguage,
  lineNumbers(),
  highlightActiveLineGutter(),
  history(),
  indentOnInput(),
  bracketMatching(),
  closeBrackets(),
  autocompletion({ override: [completeCode], icons: false }),
  search({ top: true }),
  EditorState.phrases.of({
    next: 'Next',
    previous: 'Previous',
    'match case': 'Match case',
    regexp: 'Pattern',
    'by word': 'Whole word',
    replace: 'Replace',
    'replace all': 'Replace all',
  }),
  highlightSelectionMatches(),
  syntaxHighlighting(colors),
  keymap.of([
    ...closeBracketsKeymap,
    ...defaultKeymap,
    ...historyKeymap,
    ...searchKeymap,
    { key: 'Tab', run: acceptCompletion },
    indentWithTab,
  ]),
  EditorView.lineWrapping,
  centerWithinEditor,
  EditorView.contentAttributes.of({ 'aria-label': 'Your code. Press Escape and then Tab to leave it.', tabindex: '0' }),
  // The page opens a dropped file.
  EditorView.domEventHandlers({ drop: ({ dataTransfer }) => dataTransfer?.types.includes('Files') }),
  theme,
];
