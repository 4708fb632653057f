import { hkdfSync, randomBytes } from 'node:crypto';
import type { NodeId } from '../../../core/raft/types.ts';
import type { ClusterConfig, TlsFiles } from '../config/cluster-config.ts';
import { readTlsFiles, type TlsCredentials } from '../config/tls-files.ts';
import { AUTHORITY_FILE, CLIENT_TOKEN, type CredentialFiles, PEER_SECRET } from './credential-files.ts';
import type { Credentials } from './credentials.ts';
import { type CertificateIssuer, prepareCertificate } from './own-certificate.ts';

/** A file of `tls` cannot be used. */
export class TlsFileError extends Error {}

/** Decides which credentials a node has. What it must store for them waits in `files` for the commit. */
export async function resolveCredentials(
  config: ClusterConfig,
  id: NodeId,
  files: CredentialFiles,
  issue: CertificateIssuer | undefined,
): Promise<Credentials> {
  const { token, authority } = config;
  const tls =
    authority === undefined
      ? config.tls && (await readGivenTls(config.tls, id, files))
      : await prepareCertificate(config, authority, id, files, issue);
  if (tls !== undefined) return { token, peerSecret: config.peerSecret, tls };
  const peerSecret = config.peerSecret ?? (await prepareFolderSecret(files));
  if (token !== undefined) return { token, peerSecret, tls };
  // Otherwise other users of the machine could use the node. All nodes have the same peer secret, and so derive the same token. A
  // client that knows the token cannot compute the peer secret from it.
  const derived = Buffer.from(hkdfSync('sha256', peerSecret, '', 'whitewater client token', 32)).toString('hex');
  await files.replace(CLIENT_TOKEN, `${derived}\n`, 'peer secret');
  return { token: derived, tokenFile: files.pathOf(CLIENT_TOKEN), peerSecret, tls };
}

async function readGivenTls(paths: TlsFiles, id: NodeId, files: CredentialFiles): Promise<TlsCredentials> {
  // `tls` may name the files that `whitewater serve` has issued.
  if (paths.ca === files.pathOf(AUTHORITY_FILE)) await files.markAsUsed(AUTHORITY_FILE);
  const read = await readTlsFiles(paths, id);
  if ('error' in read) throw new TlsFileError(read.error);
  return read.tls;
}

/** The random secret that the nodes of a data folder share. Rejects if its file is incomplete, because anybody could guess an empty one. */
async function prepareFolderSecret(files: CredentialFiles): Promise<string> {
  const text = await files.read(PEER_SECRET);
  if (text === undefined) {
    const secret = randomBytes(32).toString('base64url');
    await files.create(PEER_SECRET, `${secret}\n`);
    return secret;
  }
  if (/^\S{16,}\n$/.test(text)) return text.trim();
  const advice = 'Delete it, and start all nodes of that folder again.';
  throw new Error(`${files.pathOf(PEER_SECRET)} contains no complete secret. ${advice}`);
}
