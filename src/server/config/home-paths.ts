import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve, sep } from 'node:path';
import type { NodeId } from '../../raft/types.ts';
import { DATABASE } from '../disk/node-folder.ts';
import type { ClusterConfig, ClusterFile } from './cluster-config.ts';

/** Returns undefined unless the first part of the path is `~`. */
function expandHome(path: string | undefined): string | undefined {
  const isInHome = path !== undefined && (path === '~' || path.startsWith('~/') || path.startsWith(`~${sep}`));
  return isInHome ? resolve(homedir(), `.${path.slice(1)}`) : undefined;
}

/** Replaces those paths of `config` that start with `~` in the file. */
export function expandHomePaths(config: ClusterConfig, file: ClusterFile): ClusterConfig {
  const { dataFolder, tls } = config;
  const inHome = expandHome(file.data);
  return {
    ...config,
    ...(inHome !== undefined && { dataFolder: inHome, literalDataFolder: dataFolder }),
    tls: tls && {
      cert: expandHome(file.tls?.cert) ?? tls.cert,
      key: expandHome(file.tls?.key) ?? tls.key,
      ca: expandHome(file.tls?.ca) ?? tls.ca,
    },
  };
}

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
