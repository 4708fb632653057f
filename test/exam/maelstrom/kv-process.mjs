// Runs the node of kv-node.mjs as a process. Arguments: a folder for its disk or "-", and then its traits.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { startNode } from './kv-node.mjs';

const [folder = '-', ...traits] = process.argv.slice(2);
const file = join(folder, 'disk.json');

const take = startNode(
  {
    write: (line) => process.stdout.write(`${line}\n`),
    setTimer: (ms, onEnd) => {
      const timer = setTimeout(onEnd, ms);
      return () => clearTimeout(timer);
    },
    random: Math.random,
    load: () => (existsSync(file) ? readFileSync(file, 'utf8') : undefined),
    save: (text) => {
      if (folder === '-') return;
      writeFileSync(`${file}.new`, text);
      renameSync(`${file}.new`, file);
    },
  },
  traits,
  300,
);
process.stdout.write(`process ${process.pid} is up\n`);
createInterface({ input: process.stdin }).on('line', take);
