import type { RunControl } from '../../cluster/cluster-control.ts';

/** These calls start nothing that a script could wait for. */
const passiveCalls: ReadonlySet<PropertyKey> = new Set<keyof RunControl>([
  'status',
  'events',
  'run',
  'subscribe',
  'speed',
]);

/** Returns the cluster as `whitewater.*`. After a call, Auto does not slow down until the person acts on the screen. */
export function forScripts(control: RunControl): RunControl {
  return new Proxy(control, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function' || name === 'constructor') return member;
      return (...given: unknown[]): unknown => {
        if (!passiveCalls.has(name)) target.pacer?.noteActor('script');
        return Reflect.apply(member, target, given);
      };
    },
  });
}
