// Before version 1.7, jq rounds the 64-bit IDs of etcd to doubles. So does JavaScript.
import type { Output } from './observation.ts';

const toDouble = (id: string): number => (/^[\da-f]{14,16}$/.test(id) ? Number(`0x${id}`) : Number.NaN);

export const canBeRounded = (id: string): boolean =>
  toDouble(id) > Number.MAX_SAFE_INTEGER && String(toDouble(id)) === String(BigInt(`0x${id}`));

/** Replaces each rounded ID by the exact one, if another row has it. */
export function restoreIds(outputs: readonly Output[]): readonly Output[] {
  const ids = outputs.flatMap(({ rows }) => rows.flatMap(({ id, clusterId }) => [id ?? '', clusterId ?? '']));
  const exact = new Map(ids.filter((id) => !canBeRounded(id)).map((id) => [toDouble(id), id]));
  return outputs.map((output) => ({
    ...output,
    rows: output.rows.map((row) => {
      const restored = { ...row };
      for (const key of ['id', 'clusterId', 'leaderId'] as const) {
        const id = row[key];
        if (id !== undefined && canBeRounded(id)) restored[key] = exact.get(toDouble(id)) ?? id;
      }
      return restored;
    }),
  }));
}
