// Gets a Debian package without installing it. That needs no permissions, starts no service, and writes only inside the checkout.
import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { findOnPath } from './find-program.ts';
import { runProgram } from './run-program.ts';

/**
 * Returns the folder that takes the place of `/` for the files of a package. It is relative to the working directory, because
 * benchmarks run as bundles elsewhere, but also in the root of the repository.
 */
export function folderOfPackage(name: string): string {
  return resolve('node_modules/.cache/debian', name);
}

/**
 * Unpacks a package and the dependencies that the system lacks into {@link folderOfPackage}, and says so.
 *
 * @param reason a sentence that says why the package is needed
 * @returns false on a system without apt or without that package
 */
export async function unpackPackage(name: string, reason: string): Promise<boolean> {
  if (findOnPath('apt-get') === undefined) return false;
  const folder = folderOfPackage(name);
  console.log(`${reason} Unpacking the package ${name} into ${relative('.', folder)}`);
  const work = `${folder}.partial`;
  rmSync(work, { recursive: true, force: true });
  try {
    const error = (await download(name, work)) ?? (await extract(join(work, 'cache/archives'), join(work, 'files')));
    if (error !== undefined) {
      console.log(`The package ${name} could not be unpacked: ${error}`);
      return false;
    }
    rmSync(folder, { recursive: true, force: true });
    renameSync(join(work, 'files'), folder);
    return true;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/**
 * apt gets package lists of its own, because those of the system may be missing or old. It runs none of the system's hooks.
 *
 * @returns the error
 */
async function download(name: string, work: string): Promise<string | undefined> {
  for (const path of ['lists/partial', 'cache/archives/partial']) mkdirSync(join(work, path), { recursive: true });
  const hooks = ['APT::Update', 'APT::Install', 'AptCli::Hooks', 'Binary::apt-get', 'DPkg'];
  writeFileSync(join(work, 'apt.conf'), hooks.map((hook) => `#clear ${hook};\n`).join(''));
  const settings = [
    `Dir::State::lists=${work}/lists`,
    `Dir::State::extended_states=${work}/extended_states`,
    `Dir::Cache=${work}/cache`,
    `Dir::Log=${work}`,
    'Debug::NoLocking=true',
  ];
  const options = ['-q', '-c', join(work, 'apt.conf'), ...settings.flatMap((setting) => ['-o', setting])];
  const install = ['install', '--download-only', '--reinstall', '--no-install-recommends', '-y', name];
  return (await attempt('apt-get', [...options, 'update'])) ?? attempt('apt-get', [...options, ...install]);
}

/** @returns the error */
async function extract(archives: string, target: string): Promise<string | undefined> {
  mkdirSync(target);
  for (const file of readdirSync(archives).filter((name) => name.endsWith('.deb'))) {
    const error = await attempt('dpkg-deb', ['--extract', join(archives, file), target]);
    if (error !== undefined) return error;
  }
  return undefined;
}

/** @returns the last line of the output if the command fails */
async function attempt(command: string, args: readonly string[]): Promise<string | undefined> {
  const { ok, output } = await runProgram(command, args, { capture: true });
  return ok ? undefined : (output.trim().split('\n').at(-1) ?? '');
}
