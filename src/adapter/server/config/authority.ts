// oxlint-disable-next-line import/no-unassigned-import -- The library for X.509 needs it before it loads.
import 'reflect-metadata';
import { createPrivateKey, KeyObject, randomBytes, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';
import type { Authority } from './cluster-config.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/**
 * No certificate expires (RFC 5280, 4.1.2.5), because every node has the key of the authority and could renew it anyway. The start suits
 * a board without a battery, whose clock begins in 1970. It must stay before July 2019: Apple's systems refuse a server's certificate
 * that starts later and lasts more than 825 days.
 */
const VALIDITY = { notBefore: new Date('1970-01-01T00:00:00Z'), notAfter: new Date('9999-12-31T23:59:59Z') };

/** Creates the certificate authority of a new cluster. */
export async function createAuthority(): Promise<Required<Authority>> {
  const keys = await createKeys();
  const cert = await x509.X509CertificateGenerator.createSelfSigned({
    ...VALIDITY,
    // Browsers tell authorities apart by their names.
    name: `CN=Whitewater cluster ${randomBytes(8).toString('hex')}`,
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: `${cert.toString('pem').trim()}\n`, key: formatKey(keys.privateKey) };
}

/** Returns a certificate for a node at those hosts, followed by its new key, as PEM. */
export async function issueCertificate(
  authority: Required<Authority>,
  node: string,
  hosts: readonly string[],
): Promise<string> {
  const keys = await createKeys();
  const issuer = new x509.X509Certificate(new X509Certificate(authority.cert).raw);
  const issuerKey = createPrivateKey(authority.key).export({ type: 'pkcs8', format: 'der' });
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const cert = await x509.X509CertificateGenerator.create({
    ...VALIDITY,
    subject: `CN=Whitewater node ${node}`,
    issuer: issuer.subjectName,
    publicKey: keys.publicKey,
    signingKey: await crypto.subtle.importKey('pkcs8', issuerKey, ALGORITHM, false, ['sign']),
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth]),
      new x509.SubjectAlternativeNameExtension(
        hosts.map((value): x509.JsonGeneralName => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value })),
      ),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return `${cert.toString('pem').trim()}\n${formatKey(keys.privateKey)}`;
}

function createKeys(): Promise<Record<'publicKey' | 'privateKey', CryptoKey>> {
  return crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

function formatKey(key: CryptoKey): string {
  return KeyObject.from(key).export({ type: 'pkcs8', format: 'pem' });
}
