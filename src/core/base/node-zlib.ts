const nodeProcess: unknown = Reflect.get(globalThis, 'process');
/** Undefined outside Node.js. */
export const nodeZlib = hasBuiltinModules(nodeProcess) ? nodeProcess.getBuiltinModule('node:zlib') : undefined;

function hasBuiltinModules(
  value: unknown,
): value is { getBuiltinModule(name: string): { crc32(bytes: Uint8Array): number } } {
  return typeof value === 'object' && value !== null && 'getBuiltinModule' in value;
}
