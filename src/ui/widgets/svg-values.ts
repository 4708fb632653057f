// Fonts, colours and texts in the form that an SVG file needs.

/** The page's typefaces, then fonts for programs that ignore those in a file. `system-ui` is known to browsers alone. */
export const SANS = "'Inter Variable', Inter, Helvetica, Arial, sans-serif";
export const MONO = "'JetBrains Mono Variable', 'JetBrains Mono', Menlo, Consolas, monospace";

/** Returns the families to write for a CSS font. */
export function familyOf(font: string): string {
  return /mono/i.test(font) ? MONO : SANS;
}

const hexes = new Map<string, string>();

/** Converts a colour that the browser has computed to `#rrggbb`. Other programs do not know `oklch()`. */
export function hexOf(color: string): string {
  const known = hexes.get(color);
  if (known !== undefined) return known;
  const context = new OffscreenCanvas(1, 1).getContext('2d');
  if (context === null) return color;
  context.fillStyle = color;
  context.fillRect(0, 0, 1, 1);
  const [red = 0, green = 0, blue = 0, alpha = 0] = context.getImageData(0, 0, 1, 1).data;
  const hex =
    alpha === 0 ? 'none' : `#${[red, green, blue].map((part) => part.toString(16).padStart(2, '0')).join('')}`;
  hexes.set(color, hex);
  return hex;
}

export function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}
