/** Returns undefined if the text is no URL. Safari 16 has neither `URL.canParse` nor `URL.parse`. */
export function parseUrl(text: string): URL | undefined {
  try {
    return new URL(text);
  } catch {
    return undefined;
  }
}
