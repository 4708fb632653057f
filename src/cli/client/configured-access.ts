import { existsSync } from 'node:fs';
import { formatHostPort } from '../../adapter/server/config/addresses.ts';
import { readConfigFile } from '../../adapter/server/config/read-config.ts';

/** The settings of cluster.yml that a client needs. It never uses the peer secret, the key of the authority or the certificate of a node. */
export interface ConfiguredAccess {
  readonly urls: readonly string[];
  readonly token: string | undefined;
  /** The variable that the file names for the token. */
  readonly tokenVariable: string | undefined;
  /** The path of the CA certificate. */
  readonly ca: string | undefined;
  /** The CA certificate itself, if the file contains it. */
  readonly authority: string | undefined;
}

export async function readConfiguredAccess(path: string): Promise<ConfiguredAccess | { readonly error: string }> {
  // The nodes may run with --faults, which `network` and `disk` need.
  const read = await readConfigFile(path, process.env, { faults: true, isClient: true });
  if ('error' in read) return read;
  const { nodes, token, tokenVariable, tls, authority } = read.config;
  const scheme = (tls ?? authority) === undefined ? 'http' : 'https';
  const urls = [...nodes.values()].flatMap(({ addresses }) =>
    addresses.map((one) => `${scheme}://${formatHostPort(one)}`),
  );
  // A machine may have only the files of its own node.
  const cas = tls === undefined ? [] : [...nodes.keys()].map((id) => tls.ca.replaceAll('{id}', id));
  return { urls, token, tokenVariable, ca: cas.find((one) => existsSync(one)) ?? cas[0], authority: authority?.cert };
}
