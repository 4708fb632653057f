import { readdir, readFile } from 'node:fs/promises';
import { root } from '../root.mjs';

/**
 * Adds the licence texts that some packages leave out, because the MIT licence requires them in every copy. Their package.json names the
 * author.
 *
 * @param list the list of licences that Vite writes
 */
export async function completeLicenses(list: string): Promise<string> {
  const mit = await readFile(`${root}LICENSE`, 'utf8');
  const sections = list.split(/^(?=## )/m).map(async (section) => {
    const [heading, name] = /^## (\S+) - \S+ \(MIT\)\s*$/.exec(section) ?? [];
    if (heading === undefined) return section;
    const { author } = JSON.parse(await readFile(`${root}node_modules/${name}/package.json`, 'utf8')) as {
      author: string | { name: string };
    };
    const holder = typeof author === 'string' ? author.replace(/ *<.*/, '') : author.name;
    return `${heading.trimEnd()}\n\n${mit.replace(/^Copyright .*$/m, `Copyright (c) ${holder}`)}\n`;
  });
  return (await Promise.all(sections)).join('');
}

/**
 * Adds the packages that only workers import, because Vite lists only those of the page.
 *
 * @param list the list of licences that Vite writes
 * @param modules the paths of all modules of the workers
 */
export async function addWorkerLicenses(list: string, modules: Iterable<string>): Promise<string> {
  const folders = [...modules].flatMap((path) => /^[^\0]*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  const sections = [...new Set(folders)].sort().map(async (folder) => {
    const { name, version, license } = JSON.parse(await readFile(`${folder}/package.json`, 'utf8')) as {
      name: string;
      version: string;
      license: string;
    };
    if (list.includes(`## ${name} - ${version} `)) return '';
    const file = (await readdir(folder)).find((one) => /^licen[cs]e/i.test(one));
    const text = file === undefined ? '' : `\n${(await readFile(`${folder}/${file}`, 'utf8')).trim()}\n`;
    return `\n## ${name} - ${version} (${license})\n${text}`;
  });
  return list + (await Promise.all(sections)).join('');
}
