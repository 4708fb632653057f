import { generate, type SelfsignedOptions } from 'selfsigned';
import type { PeerTls } from '../../../../src/adapter/server/peers/dialer.ts';

const altNames = [{ type: 7 as const, ip: '127.0.0.1' }];

/** Certificates for loopback: two that one authority has signed, and one that signed itself. */
export async function createCertificates(): Promise<{
  readonly n1: PeerTls;
  readonly n2: PeerTls;
  readonly untrusted: PeerTls;
  /** Signed by the same authority. It has the name of a person, `alice`, and names no host. */
  readonly client: Omit<PeerTls, 'ca'>;
  /** Like `client`, but its common name is `localhost`. */
  readonly localClient: PeerTls;
  /** Signed by the same authority, without a name. */
  readonly nameless: PeerTls;
  /** Signed by the same authority. It names the host, but is not valid for servers. */
  readonly clientOnly: PeerTls;
}> {
  const authority = await generate([{ name: 'commonName', value: 'the authority' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    extensions: [{ name: 'basicConstraints', cA: true, critical: true }],
  });
  const signed = async (
    name: string | undefined,
    extensions: NonNullable<SelfsignedOptions['extensions']> = [{ name: 'subjectAltName', altNames }],
  ): Promise<PeerTls> => {
    const subject =
      name === undefined ? { name: 'organizationName', value: 'some' } : { name: 'commonName', value: name };
    const { cert, private: key } = await generate([subject], {
      keyType: 'ec',
      algorithm: 'sha256',
      ca: { key: authority.private, cert: authority.cert },
      extensions,
    });
    return { cert, key, ca: authority.cert };
  };
  const untrusted = await generate([{ name: 'commonName', value: 'n3' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    extensions: [{ name: 'subjectAltName', altNames }],
  });
  // Without any extension, the library would add the name as a host.
  const { cert, key } = await signed('alice', [{ name: 'basicConstraints', cA: false }]);
  return {
    client: { cert, key },
    localClient: await signed('localhost', [{ name: 'basicConstraints', cA: false }]),
    nameless: await signed(undefined),
    clientOnly: await signed('app', [
      { name: 'subjectAltName', altNames },
      { name: 'extKeyUsage', clientAuth: true },
    ]),
    n1: await signed('n1'),
    n2: await signed('n2'),
    untrusted: { cert: untrusted.cert, key: untrusted.private, ca: untrusted.cert },
  };
}
