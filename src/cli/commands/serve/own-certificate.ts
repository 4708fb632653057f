import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { join } from 'node:path';
import type { Authority, ClusterConfig, TlsFiles } from '../../../adapter/server/config/cluster-config.ts';
import { readTlsFiles } from '../../../adapter/server/config/tls-files.ts';
import { CERTIFICATES, checkHosts } from '../../../adapter/server/node-server.ts';
import { replaceSharedFile } from '../../../adapter/server/system/shared-secret.ts';
import type { NodeId } from '../../../core/raft/types.ts';

/** For probes and tunnels, if the node listens there too. */
const LOOPBACK_HOSTS = ['localhost', '127.0.0.1', '::1'];

/**
 * Returns the files of the node's certificate in its data folder. It issues a new one only if there is none for this authority and
 * these hosts, because a browser forgets an accepted exception when the certificate changes.
 */
export async function prepareCertificate(config: ClusterConfig, authority: Authority, id: NodeId): Promise<TlsFiles> {
  await checkHosts(config, id);
  const folder = join(config.dataFolder, CERTIFICATES);
  // One file, so that a crash cannot part the certificate from its key.
  const own = join(folder, `${id}.pem`);
  const files = { cert: own, key: own, ca: join(folder, 'ca.pem') };
  await replaceSharedFile(files.ca, authority.cert);
  const hosts = config.nodes.get(id)?.addresses.map(({ host }) => host) ?? [];
  const kept = await readTlsFiles(files, id);
  if ('tls' in kept && isValidFor(new X509Certificate(kept.tls.cert), authority, hosts)) return files;
  const { cert, key } = authority;
  if (key === undefined) throw new Error('The configuration has no authority.key.');
  const { issueCertificate } = await import('../../../adapter/server/config/authority.ts');
  await replaceSharedFile(own, await issueCertificate({ cert, key }, id, [...new Set([...hosts, ...LOOPBACK_HOSTS])]));
  return files;
}

function isValidFor(cert: X509Certificate, authority: Authority, hosts: readonly string[]): boolean {
  const hasName = (host: string): boolean =>
    (isIP(host) === 0 ? cert.checkHost(host) : cert.checkIP(host)) !== undefined;
  return cert.verify(new X509Certificate(authority.cert).publicKey) && hosts.every(hasName);
}
