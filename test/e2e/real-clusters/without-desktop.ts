/** Pretends a terminal, and prints the arguments of the program that would open the browser. PowerShell gets them in Base64. */
export const WITHOUT_DESKTOP = `
process.stdout.isTTY = true;
const children = require('node:child_process');
const { spawn } = children;
children.spawn = (file, args, options) => {
  if (file === process.execPath) return spawn(file, args, options);
  console.error(args.includes('-EncodedCommand') ? Buffer.from(args.at(-1), 'base64').toString('utf16le') : args.join(' '));
  throw new Error('There is no browser.');
};`;
