import { mkdir, mkdtemp, realpath, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { installPackage } from '../support/installed-package.ts';
import { isPosix } from '../support/platform.ts';
import { type Block, findBlocks, findCommands, guides } from './guide-blocks.ts';
import { GuideTerminal } from './guide-terminal.ts';

/** Real nodes may still start, or elect a leader, when a command arrives. */
const MAX_ATTEMPTS = 30;

let project: string;
beforeAll(async () => {
  project = await realpath(await mkdtemp(join(tmpdir(), 'whitewater-guides-')));
  if (!isPosix) return;
  await mkdir(join(project, 'bin'));
  await symlink(await installPackage(project), join(project, 'bin/whitewater'));
});
afterAll(() => rm(project, { recursive: true, force: true, maxRetries: 5 }));

// `npm run picture -- outputs` writes the outputs that differ into the guides.
// The terminal of these tests is `sh`.
it.runIf(isPosix).each(guides)('the commands of $name print what it shows', async ({ path, markdown }) => {
  const terminal = await GuideTerminal.open(project);
  onTestFinished(() => terminal.close());
  let written = '';
  let offset = 0;
  for (const block of findBlocks(markdown)) {
    if (block.file !== undefined) await terminal.save(block.file, block.text);
    if (block.language !== 'console') continue;
    written += markdown.slice(offset, block.start) + (await runBlock(terminal, block));
    offset = block.end;
  }
  expect(terminal.findEnded()).toEqual([]);
  await expect(written + markdown.slice(offset)).toMatchFileSnapshot(path);
});

/** Returns the block's text. An output stays as shown if it differs only in what varies between runs. */
async function runBlock(terminal: GuideTerminal, block: Block): Promise<string> {
  const commands = findCommands(block);
  const lines: string[] = [];
  for (const [at, { command, shown }] of commands.entries()) {
    const isAsShown = (output: string): boolean =>
      mask(cut(output, block), terminal.hasRealNodes) === mask(shown, terminal.hasRealNodes);
    const output = block.isBackground
      ? await terminal.start(command)
      : await runCommand(terminal, command, at === commands.length - 1 ? block.exitCode : 0, isAsShown);
    lines.push(`$ ${command}\n${isAsShown(output) ? shown : cut(output, block)}`.trimEnd());
  }
  return `${lines.join('\n').replaceAll(/^(?=.)/gm, block.indent)}\n`;
}

async function runCommand(
  terminal: GuideTerminal,
  command: string,
  exitCode: number,
  isAsShown: (output: string) => boolean,
): Promise<string> {
  const isStatus = command.includes('whitewater status');
  for (let attempt = 1; ; attempt++) {
    const { code, output } = await terminal.run(command);
    const isSettled = code === exitCode && (!isStatus || isAsShown(output));
    if (!isSettled && terminal.hasRealNodes && attempt < MAX_ATTEMPTS) continue;
    expect(code, `The exit code of "${command}", which printed:\n${output}\n`).toBe(exitCode);
    return output;
  }
}

function cut(output: string, { maxLines }: Block): string {
  const lines = output.split('\n');
  return lines.length > maxLines ? [...lines.slice(0, maxLines), '…'].join('\n') : output;
}

/** Hides the sizes of files. With real nodes it hides all numbers and the order of lines, because any node can lead. */
function mask(output: string, hasRealNodes: boolean): string {
  if (!hasRealNodes) return output.replaceAll(/[\d,]+ bytes/g, '# bytes');
  return output
    .replaceAll(/(?<=machines\/)[\w/-]+|\d+(?:[.,]\d+)*/g, '#')
    .replaceAll(/ +/g, ' ')
    .split('\n')
    .sort()
    .join('\n');
}
