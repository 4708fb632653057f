import { StorageError } from '../src/core/driver/ports.ts';
import { openBrowserStorage } from '../src/core/storage/browser-storage.ts';
import type { FromMember, ToMember } from './member-protocol.ts';
import { MemberRuntime } from './member-runtime.ts';
import { errorMessage } from '../src/core/base/errors.ts';

/** The worker's entry point: runs a member of a real cluster on an IndexedDB database. */
const post = (message: FromMember): void => postMessage(message);
let starting: Promise<void> | undefined;
let runtime: MemberRuntime | undefined;

async function start(message: Extract<ToMember, { readonly type: 'start' }>): Promise<void> {
  const { node, cluster, database, hasBegun } = message;
  try {
    const storage = await openBrowserStorage(database, { cluster, node });
    runtime = new MemberRuntime(message, storage, await storage.load(hasBegun), post);
    post({ type: 'started' });
  } catch (error) {
    const isDataLost = error instanceof StorageError && error.reason === 'corrupt';
    post({ type: 'failed', message: errorMessage(error), isDataLost });
  }
}

async function stop(): Promise<void> {
  try {
    await starting;
    await runtime?.stop();
  } finally {
    post({ type: 'stopped' });
  }
}

addEventListener('message', ({ data }: MessageEvent<ToMember>) => {
  if (data.type === 'start') starting = start(data);
  else if (data.type === 'receive') runtime?.receive(data.envelope);
  else if (data.type === 'report-state') runtime?.reportState();
  else if (data.type === 'slow-motion') runtime?.setSlowMotion(data.isOn);
  else if (data.type === 'ask') {
    void runtime?.ask(data.request).then((answer) => post({ type: 'answer', id: data.id, answer }));
  } else void stop();
});
