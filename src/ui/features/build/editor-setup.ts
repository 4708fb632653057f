import { closeBrackets, closeBracketsKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { typescriptLanguage } from '@codemirror/lang-javascript';
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { highlightSelectionMatches, search, searchKeymap } from '@codemirror/search';
import type { Extension } from '@codemirror/state';
import { EditorView, highlightActiveLineGutter, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';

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
  '.cm-lintRange-error': { background: 'var(--broken-wash)', textDecoration: 'underline wavy var(--broken)' },
  '.cm-tooltip': { maxWidth: '60ch', border: '0', background: 'var(--paper-2)', boxShadow: 'var(--shadow)' },
  '.cm-diagnostic-error': { borderLeftColor: 'var(--broken)' },
  '.cm-panels': { zIndex: '1', borderColor: 'var(--line-soft)', background: 'var(--paper)', color: 'var(--ink)' },
  '.cm-button, .cm-textfield': {
    border: '1px solid var(--line)',
    borderRadius: 'var(--radius-small)',
    background: 'var(--paper-2)',
    fontSize: 'var(--text-2)',
  },
});

export const editorSetup: Extension = [
  typescriptLanguage,
  lineNumbers(),
  highlightActiveLineGutter(),
  history(),
  indentOnInput(),
  bracketMatching(),
  closeBrackets(),
  search({ top: true }),
  highlightSelectionMatches(),
  syntaxHighlighting(colors),
  keymap.of([...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap, ...searchKeymap, indentWithTab]),
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ 'aria-label': 'Your code. Press Escape and then Tab to leave it.', tabindex: '0' }),
  // The page opens a dropped file.
  EditorView.domEventHandlers({ drop: ({ dataTransfer }) => dataTransfer?.types.includes('Files') }),
  theme,
];
