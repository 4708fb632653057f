import { errorMessage } from '../../core/base/errors.ts';
import { MAX_PORT } from '../../adapter/server/config/addresses.ts';
import { builtPageFolder } from '../../adapter/server/system/installation.ts';

/** The port of `npm start`. It is fixed, because a browser keeps the cluster and the saved runs for each port. */
export const DEFAULT_PAGE_PORT = 5173;

export const NO_PLAYGROUND: string = `${builtPageFolder} has no playground: run npm run build in the folder above it.`;

/** Says why `command` cannot serve its page on the port. */
export function describeListenError(error: unknown, port: number, command: string): string {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  const other = port < 1024 || port === MAX_PORT ? DEFAULT_PAGE_PORT : port + 1;
  const advice = `choose another one, as in ${command} --port ${other}`;
  if (code === 'EADDRINUSE') return `Port ${port} is in use: ${advice}`;
  if (code === 'EACCES') return `This user cannot listen on port ${port}: ${advice}`;
  return `Port ${port} cannot be opened (${errorMessage(error)}): ${advice}`;
}
