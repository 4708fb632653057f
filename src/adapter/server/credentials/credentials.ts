import type { ClusterConfig } from '../config/cluster-config.ts';
import type { TlsCredentials } from '../config/tls-files.ts';

/** What a client must show: the token, or a certificate of the authority in `tls`. `tokenFile` has a derived token. */
export type ClientCredentials = { readonly tokenFile?: string } & (
  | { readonly token: string; readonly tls: TlsCredentials | undefined }
  | { readonly token: undefined; readonly tls: TlsCredentials }
);

/** What a peer must show. */
type PeerCredentials =
  | { readonly peerSecret: string; readonly tls: TlsCredentials | undefined }
  | { readonly peerSecret: undefined; readonly tls: TlsCredentials };

/** The credentials of a running node. Without TLS it has both secrets. A renewal replaces the content of `tls` in place. */
export type Credentials = ClientCredentials & PeerCredentials;

/** The configuration of a running node: it has credentials in place of the settings that they come from. */
export type NodeConfig = Omit<ClusterConfig, 'token' | 'peerSecret' | 'tls' | 'authority'> & Credentials;

/**
 * Returns true if nodes ask callers for certificates, which they do only if a secret is missing. Node.js processes the certificates of a
 * stranger before any code of ours can refuse them, and that can take seconds.
 */
export function requestsCertificates({ token, peerSecret }: Credentials): boolean {
  return token === undefined || peerSecret === undefined;
}
