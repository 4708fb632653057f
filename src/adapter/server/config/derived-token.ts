import { hkdfSync } from 'node:crypto';
import { join } from 'node:path';
import { replaceSharedFile } from '../system/shared-secret.ts';
import type { ClusterConfig } from './cluster-config.ts';

/** The name of the file in the data folder with the token of a cluster whose configuration has none. */
export const CLIENT_TOKEN = 'client-token';

/**
 * Returns the configuration with a token, which it also writes to the data folder. All nodes have the same peer secret, and so derive
 * the same token. A client that knows the token cannot compute the peer secret from it.
 */
export async function addDerivedToken(
  config: ClusterConfig,
  peerSecret: string,
): Promise<ClusterConfig & { readonly token: string; readonly tokenFile: string }> {
  const token = Buffer.from(hkdfSync('sha256', peerSecret, '', 'whitewater client token', 32)).toString('hex');
  const tokenFile = join(config.dataFolder, CLIENT_TOKEN);
  await replaceSharedFile(tokenFile, `${token}\n`);
  return { ...config, token, tokenFile };
}
