/** The most characters of a file that a preview shows. */
export const PREVIEW_LENGTH = 2_000;

export function TextPreview({ text }: { readonly text: string }) {
  return (
    <textarea className="export-preview export-text" aria-label="Start of the file" readOnly wrap="off" value={text} />
  );
}
