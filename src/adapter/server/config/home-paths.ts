import { homedir } from 'node:os';
import { resolve, sep } from 'node:path';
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
