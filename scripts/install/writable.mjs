import { accessSync, constants, existsSync } from 'node:fs';
import { root } from '../root.mjs';

/** Returns whether this user can install packages and build in the checkout. */
export function isWritable() {
  try {
    for (const path of [root, `${root}node_modules`, `${root}dist`, `${root}dist-node`]) {
      if (existsSync(path)) accessSync(path, constants.W_OK);
    }
    return true;
  } catch {
    return false;
  }
}
