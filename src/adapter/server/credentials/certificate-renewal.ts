import { X509Certificate } from 'node:crypto';
import { checkServerIdentity, createSecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import type { FastifyBaseLogger } from 'fastify';
import { errorMessage } from '../../../core/base/errors.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { TlsFiles } from '../config/cluster-config.ts';
import { type NodeConfig, requestsCertificates } from './credentials.ts';
import { checkAlternativeNames } from '../peers/dialer.ts';
import { parseCertificates, readTlsFiles, type TlsCredentials } from '../config/tls-files.ts';

/** How often a node looks for new certificates, milliseconds. */
const CERTIFICATE_CHECK_MS = 10_000;

interface RenewalOptions {
  readonly config: NodeConfig;
  readonly id: NodeId;
  /** Undefined if the node has issued its certificate, which needs no renewal. */
  readonly paths: TlsFiles | undefined;
  /** The certificates in use. They are replaced in place. */
  readonly tls: TlsCredentials;
  readonly logger: Pick<FastifyBaseLogger, 'info' | 'warn'>;
  readonly onRenewed: () => void;
}

/** Watches the certificate files of a node, and uses new ones unless peers would refuse them. */
export class CertificateRenewal {
  readonly #options: RenewalOptions;
  readonly #timer: NodeJS.Timeout;
  /** Why the files could not be used at the last attempt. */
  #problem: string | undefined;

  constructor(options: RenewalOptions) {
    this.#options = options;
    this.#report(findCertificateProblem(options.tls), false);
    this.#timer = setInterval(() => void this.reload(), CERTIFICATE_CHECK_MS).unref();
  }

  /** Reads the files now. */
  async reload(): Promise<void> {
    const { config, id, paths, tls, logger, onRenewed } = this.#options;
    if (paths === undefined) return;
    const read = await readTlsFiles(paths, id);
    const isChanged = 'error' in read || !isDeepStrictEqual(read.tls, tls);
    const problem =
      'error' in read ? read.error : (findCertificateProblem(read.tls) ?? findNewRefusal(tls, read.tls, config, id));
    if ('tls' in read && isChanged && problem === undefined) {
      Object.assign(tls, read.tls);
      onRenewed();
      logger.info(`${id} uses its new certificates.`);
    }
    this.#report(problem, isChanged);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Logs each problem once. `isChanged`: it is about new files, which the node does not use. */
  #report(problem: string | undefined, isChanged: boolean): void {
    const { id, logger } = this.#options;
    if (problem !== undefined && problem !== this.#problem) {
      logger.warn(isChanged ? `${id} keeps its old certificates: ${problem}` : `Others refuse ${id}: ${problem}`);
    }
    this.#problem = problem;
  }
}

/** OpenSSL refuses some valid files, such as those of a short key. */
function findCertificateProblem(tls: TlsCredentials): string | undefined {
  try {
    createSecureContext(tls);
    const { validFrom, validTo } = new X509Certificate(tls.cert);
    const [startMs, endMs] = [Date.parse(validFrom), Date.parse(validTo)];
    if (startMs > Date.now()) return `its certificate is not valid before ${new Date(startMs).toISOString()}.`;
    return endMs < Date.now() ? `its certificate expired on ${new Date(endMs).toISOString()}.` : undefined;
  } catch (error) {
    return `${errorMessage(error)}.`;
  }
}

/**
 * Why peers would refuse the renewed certificate. A check that the current one fails too does not count, because peers may then have
 * another `ca`, or reach the node under another name.
 */
function findNewRefusal(
  current: TlsCredentials,
  renewed: TlsCredentials,
  config: NodeConfig,
  id: NodeId,
): string | undefined {
  const hosts = config.nodes.get(id)?.addresses.map(({ host }) => host) ?? [];
  const hasHostName = ({ cert }: TlsCredentials, host: string): boolean => {
    // Peers accept the common name only together with the peer secret.
    const check = config.peerSecret === undefined ? checkAlternativeNames : checkServerIdentity;
    return check(host, new X509Certificate(cert).toLegacyObject()) === undefined;
  };
  const lostHost = hosts.find((host) => hasHostName(current, host) && !hasHostName(renewed, host));
  if (lostHost !== undefined) return `the new certificate does not name ${lostHost} as a subjectAltName.`;
  const purposes = requestsCertificates(config) ? (['serverAuth', 'clientAuth'] as const) : (['serverAuth'] as const);
  const lost = purposes.find((purpose) => isValidFor(current, purpose) && !isValidFor(renewed, purpose));
  if (lost !== undefined) return `the extended key usage of the new certificate lacks ${lost}.`;
  if (isSignedByCa(current) && !isSignedByCa(renewed)) {
    return 'no authority in tls.ca has signed the certificate. Add its CA to tls.ca on all nodes, or its intermediate certificates to tls.cert.';
  }
  return undefined;
}

/** RFC 5280, 4.2.1.12. */
const purposeIds = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' } as const;

function isValidFor({ cert }: TlsCredentials, purpose: keyof typeof purposeIds): boolean {
  return new X509Certificate(cert).toLegacyObject().ext_key_usage?.includes(purposeIds[purpose]) ?? true;
}

/** Follows the intermediate certificates in `cert`, in any order. */
function isSignedByCa({ cert, ca }: TlsCredentials): boolean {
  const [authorities, intermediates] = [parseCertificates(ca), parseCertificates(cert)];
  const chain = new Set(intermediates.slice(0, 1));
  for (const link of chain) {
    const isIssuer = (other: X509Certificate): boolean => link.checkIssued(other) && link.verify(other.publicKey);
    if (authorities.some((authority) => authority.raw.equals(link.raw) || isIssuer(authority))) return true;
    for (const issuer of intermediates.filter(isIssuer)) chain.add(issuer);
  }
  return false;
}
