const ANYWHERE = [''];

/** Features that the page works without, and the files that may use them. An id also covers the features below it. */
const optional: Readonly<Record<string, readonly string[]>> = {
  // The code asks first.
  'api.ClipboardItem': ['src/ui/widgets/clipboard.ts'],
  'api.Clipboard.write': ['src/ui/widgets/clipboard.ts'],
  'api.IDBFactory.databases': ['src/play/control/workers/orphaned-databases.ts'],
  'javascript.builtins.Intl.Segmenter': ['src/core/base/graphemes.ts'],
  'javascript.builtins.Intl.Segments': ['src/core/base/graphemes.ts'],
  'api.PointerEvent.getCoalescedEvents': ['src/ui/views/stage/stage-pointer.ts'],
  'api.TouchList': ['src/ui/views/diagram/zoom-gestures.ts'],
  'api.TouchEvent': ['src/ui/views/diagram/zoom-gestures.ts'],

  // Older browsers read the prefixed property beside it.
  'css.properties.print-color-adjust.exact': ['src/core/timeline/export/html-style.ts'],

  // For a mouse, or only for phones.
  'css.properties.cursor': ANYWHERE,
  'css.properties.resize': ANYWHERE,
  'css.properties.text-size-adjust': ANYWHERE,

  // They make long pages faster, or turn off something that such a browser does not do.
  'css.properties.contain-intrinsic-size': ANYWHERE,
  'css.properties.content-visibility': ANYWHERE,
  'css.properties.forced-color-adjust': ANYWHERE,
  'css.properties.overflow-anchor': ANYWHERE,

  // The browser's own look is good enough.
  'css.at-rules.page': ANYWHERE,
  'css.properties.font-family.ui-monospace': ANYWHERE,
  'css.properties.scrollbar-color': ANYWHERE,
  'css.properties.scrollbar-width': ANYWHERE,
  'css.properties.text-wrap': ANYWHERE,
  'css.selectors.selection': ANYWHERE,
  'css.selectors.user-invalid': ['src/ui/widgets/controls.css'],
  'css.properties.field-sizing': ['src/ui/features/hosted/hosted.css'],

  // The content is then at the start, and not in the centre.
  'css.properties.align-content.safe': ['src/ui/features/learn/scene.css'],
  'css.properties.justify-content.safe': ['src/ui/views/stage/stage.css'],
};

/** @param file relative to the repository */
export function isOptional(id: string, file: string): boolean {
  return Object.entries(optional).some(
    ([known, starts]) => `${id}.`.startsWith(`${known}.`) && starts.some((start) => file.startsWith(start)),
  );
}
