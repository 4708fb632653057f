/** Opens an address in the default browser. Does nothing on a machine without one, so print the address too. */
export function openBrowser(url: string): void {
  // Loaded late, because the package examines the system when it loads.
  import('open').then(({ default: open }) => open(url)).catch(() => undefined);
}
