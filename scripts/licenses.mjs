import { readFile } from 'node:fs/promises';
import { root } from './root.mjs';

/**
 * Adds the licence texts that some packages leave out, because the MIT licence requires them in every copy. Their package.json names the
 * author.
 *
 * @param {string} list the list of licences that Vite writes
 */
export async function completeLicenses(list) {
  const mit = await readFile(`${root}LICENSE`, 'utf8');
  const sections = list.split(/^(?=## )/m).map(async (section) => {
    const [heading, name] = /^## (\S+) - \S+ \(MIT\)\s*$/.exec(section) ?? [];
    if (heading === undefined) return section;
    const { author } = /** @type {{ author: string | { name: string } }} */ (
      JSON.parse(await readFile(`${root}node_modules/${name}/package.json`, 'utf8'))
    );
    const holder = typeof author === 'string' ? author.replace(/ *<.*/, '') : author.name;
    return `${heading.trimEnd()}\n\n${mit.replace(/^Copyright .*$/m, `Copyright (c) ${holder}`)}\n`;
  });
  return (await Promise.all(sections)).join('');
}
