import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../core/raft/types.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { DATABASE } from './node-folder.ts';

/** A node keeps a folder named `~` that has its data, because it would start with an empty disk in the home folder. */
export function chooseDataFolder(
  { dataFolder, literalDataFolder }: ClusterConfig,
  id: NodeId,
): { readonly dataFolder: string; readonly warning?: string } {
  if (literalDataFolder === undefined || !existsSync(join(literalDataFolder, id, DATABASE))) return { dataFolder };
  const advice = `To use the home folder, stop the nodes of this machine and move its content to ${dataFolder}.`;
  return {
    dataFolder: literalDataFolder,
    warning: `${id} keeps using ${literalDataFolder}, where ~ is the name of a folder, because its data is there. ${advice}`,
  };
}
