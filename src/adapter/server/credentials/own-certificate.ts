import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { errorMessage } from '../../../core/base/errors.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { Authority, ClusterConfig } from '../config/cluster-config.ts';
import { checkCertificates, checkKey, type TlsCredentials } from '../config/tls-files.ts';
import { AUTHORITY_FILE, certificateFileOf, type CredentialFiles } from './credential-files.ts';

/** For probes and tunnels, if the node listens there too. */
const LOOPBACK_HOSTS = ['localhost', '127.0.0.1', '::1'];

/** Returns a certificate for a node at those hosts, followed by its new key, as PEM. */
export type CertificateIssuer = (
  authority: Required<Authority>,
  node: NodeId,
  hosts: readonly string[],
) => Promise<string>;

/**
 * Returns the node's certificate from its data folder. It issues a new one only if there is none for this authority and these hosts,
 * because a browser forgets an accepted exception when the certificate changes.
 */
export async function prepareCertificate(
  { nodes }: ClusterConfig,
  { cert: ca, key }: Authority,
  id: NodeId,
  files: CredentialFiles,
  issue: CertificateIssuer | undefined,
): Promise<TlsCredentials> {
  // A variable and a file can give the same certificate with other line ends.
  const stored = await files.read(AUTHORITY_FILE);
  const isSame = stored !== undefined && unifyLineEnds(stored) === unifyLineEnds(ca);
  await files.replace(AUTHORITY_FILE, isSame ? stored : ca, 'authority');
  const name = certificateFileOf(id);
  // A name in a certificate has no final dot (RFC 5280, 4.2.1.6). Clients drop it from the host before they compare.
  const hosts = nodes.get(id)?.addresses.map(({ host }) => host.replace(/\.$/, '')) ?? [];
  const kept = await files.read(name);
  if (kept !== undefined && isValidFor(kept, ca, hosts)) return { cert: kept, key: kept, ca };
  if (key === undefined || issue === undefined) throw new Error('It needs authority.key to issue its certificate.');
  const issued = await issue({ cert: ca, key }, id, [...new Set([...hosts, ...LOOPBACK_HOSTS])]).catch(
    (cause: unknown) => {
      throw new Error(`It could not issue its certificate from authority: ${errorMessage(cause)}`, { cause });
    },
  );
  await files.replace(name, issued, 'certificate');
  return { cert: issued, key: issued, ca };
}

function isValidFor(pem: string, ca: string, hosts: readonly string[]): boolean {
  if ((checkCertificates(pem) ?? checkKey({ cert: pem, key: pem }, '')) !== undefined) return false;
  const cert = new X509Certificate(pem);
  const hasName = (host: string): boolean =>
    (isIP(host) === 0 ? cert.checkHost(host) : cert.checkIP(host)) !== undefined;
  return cert.verify(new X509Certificate(ca).publicKey) && hosts.every(hasName);
}

function unifyLineEnds(pem: string): string {
  return pem.replaceAll('\r\n', '\n').trimEnd();
}
