import type { ReplacingControl, RunControl } from '../../play/control/run-control.ts';
import type { PlaygroundStore } from './store.ts';
import { updateForScripts } from './scripted-updates.ts';

/** These calls start nothing that a script could wait for. */
const passiveCalls: ReadonlySet<PropertyKey> = new Set<keyof RunControl>([
  'status',
  'events',
  'run',
  'subscribe',
  'speed',
]);

/** These calls discard the run, so they need not wait for a restore, which can take minutes. */
const replacingCalls: ReadonlySet<PropertyKey> = new Set<keyof ReplacingControl>(['reset', 'load']);

/**
 * Returns the cluster as `whitewater.*`. After a call, Auto does not slow down until the person acts on the screen.
 * While the page waits for its run, calls wait too, and then reach that run in their order.
 */
export function forScripts(control: RunControl, store: PlaygroundStore): RunControl {
  /** Set while calls wait. Another link can replace the cluster meanwhile. */
  let arrival: Promise<RunControl> | undefined;
  const waitIfMissing = (name: PropertyKey): Promise<RunControl> | undefined => {
    const { control: shown, missingRun, clock } = store.getState();
    if (arrival !== undefined || shown !== control || missingRun !== 'awaited') return arrival;
    if (replacingCalls.has(name) && clock.task === 'restoring') return undefined;
    arrival = waitForRun(store);
    void arrival.then(() => (arrival = undefined));
    return arrival;
  };
  return new Proxy(control, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function' || name === 'constructor') return member;
      if (member === Reflect.get(Object.prototype, name)) return member;
      if (name === 'subscribe') {
        const subscribe: RunControl['subscribe'] = (ofScript) => {
          const listener: typeof ofScript = (update) => ofScript(updateForScripts(update));
          const waiting = waitIfMissing(name);
          return waiting === undefined ? target.subscribe(listener) : subscribeLater(waiting, listener);
        };
        return subscribe;
      }
      return (...given: unknown[]): unknown => {
        const call = (cluster: RunControl): unknown => {
          if (!passiveCalls.has(name)) cluster.pacer?.noteActor('script');
          const method: unknown = Reflect.get(cluster, name);
          return Reflect.apply(typeof method === 'function' ? method : member, cluster, given);
        };
        return waitIfMissing(name)?.then(call) ?? call(target);
      };
    },
  });
}

function waitForRun(store: PlaygroundStore): Promise<RunControl> {
  return new Promise((resolve) => {
    const unsubscribe = store.subscribe(({ missingRun, control }) => {
      if (missingRun === 'awaited') return;
      unsubscribe();
      resolve(control);
    });
  });
}

/** `subscribe` returns its function at once, so only the listener waits. */
function subscribeLater(arrival: Promise<RunControl>, listener: Parameters<RunControl['subscribe']>[0]): () => void {
  let isEnded = false;
  let unsubscribe: (() => void) | undefined;
  void arrival.then((cluster) => {
    if (!isEnded) unsubscribe = cluster.subscribe((update) => isEnded || listener(update));
    // The listener can end its subscription in its first call.
    if (isEnded) unsubscribe?.();
  });
  return () => {
    isEnded = true;
    unsubscribe?.();
  };
}
