// The commands and snapshots that the service gives to a program. The program treats both as opaque text.

/** A command such as `x=5`. The first `=` ends the key, so one in the key is escaped. */
export function formatWrite(key: string, value: string): string {
  return `${key.replaceAll(/[%=]/g, encodeURIComponent)}=${value}`;
}

/** Returns undefined for a command that the program has made itself, such as a no-op. */
export function parseWrite(command: string | undefined): { readonly key: string; readonly value: string } | undefined {
  const [, key, value] = /^([^=]*)=(.*)$/s.exec(command ?? '') ?? [];
  if (key === undefined || value === undefined) return undefined;
  return { key: key.replaceAll(/%25|%3D/g, decodeURIComponent), value };
}

/** The data of a snapshot. `command` is the last one that the service has applied. */
export function formatSnapshot(command: string | undefined, index: number): string {
  return `${command ?? 'empty'} after entry ${index}`;
}

export function commandOfSnapshot(data: string | undefined): string | undefined {
  return data?.replace(/ after entry -?\d+$/, '');
}
