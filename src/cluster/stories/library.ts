/** The YAML of the built-in stories by file name, in the order of the list. Only Vite can load this file. */
export const storyFiles: Readonly<Record<string, string>> = import.meta.glob<string>('./library/*.yaml', {
  query: '?raw',
  import: 'default',
  eager: true,
});
