import { fileURLToPath } from 'node:url';

/** The folder of the built playground. It is beside the bundled command. */
export const builtPageFolder = fileURLToPath(new URL('../dist', import.meta.url));

/** The file that starts the command `whitewater` of this installation. */
export const commandFile = fileURLToPath(new URL('../bin/whitewater.mjs', import.meta.url));
