import { themeStore } from './theme.ts';

/** Returns the colour of a CSS value in a form that a canvas accepts. */
export type Ink = (cssColor: string) => string;

/**
 * Resolves CSS colours, with the custom properties that hold in `parent`, and keeps the results. After a change of theme it
 * resolves them anew and calls `onChange`.
 */
export function createInk(
  parent: HTMLElement,
  onChange: () => void,
): { readonly ink: Ink; readonly dispose: () => void } {
  const probe = document.createElement('span');
  probe.hidden = true;
  parent.append(probe);
  const colors = new Map<string, string>();
  const unsubscribe = themeStore.subscribe(() => {
    colors.clear();
    onChange();
  });
  return {
    ink: (cssColor) => {
      let color = colors.get(cssColor);
      if (color === undefined) {
        probe.style.color = cssColor;
        color = getComputedStyle(probe).color;
        colors.set(cssColor, color);
      }
      return color;
    },
    dispose: () => {
      unsubscribe();
      probe.remove();
    },
  };
}
