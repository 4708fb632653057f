type Failure = Error & { readonly code?: string };

/** The failures of a connection that can come from a mistake in its TLS options. A server with TLS resets a client without it. */
type ErrorKind = 'unknown-authority' | 'needs-certificate' | 'wrong-name' | 'wrong-time' | 'no-tls' | 'reset';

/**
 * `needs-tls`: the address has `http`, but drops a request and answers a TLS handshake. `foreign-answer`: it has `http`, and something
 * other than the server answers. `silent`: the time limit of the request has passed.
 */
export type FailureKind = ErrorKind | 'needs-tls' | 'foreign-answer' | 'silent';

export function classifyFailure({ code = '', message }: Failure): ErrorKind | undefined {
  if (/^UNABLE_TO_|SELF_SIGNED|^CERT_SIGNATURE_FAILURE$/.test(code)) return 'unknown-authority';
  if (/ALERT_(CERTIFICATE_REQUIRED|BAD_CERTIFICATE)/.test(code)) return 'needs-certificate';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return 'wrong-name';
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') return 'wrong-time';
  // EPROTO has other reasons too. The words depend on the version of OpenSSL.
  if (/wrong version number|packet length too long/.test(message)) return 'no-tls';
  return code === 'ECONNRESET' ? 'reset' : undefined;
}

/** `tlsPrefix` is the prefix of the options `ca`, `cert` and `key`. `hasAuthority`: the client has a `ca`. */
export function describeFailure(url: string, error: Failure, tlsPrefix: string, hasAuthority: boolean): string {
  const code = error.code ?? error.message;
  const clauses: Readonly<Record<ErrorKind, string>> = {
    'unknown-authority': hasAuthority
      ? `has a certificate that the given authority did not sign (${code}). That authority is probably another cluster’s. Use the CA certificate of this cluster`
      : `has a certificate of an unknown authority (${code}). Name its CA certificate with ${tlsPrefix}ca`,
    'needs-certificate': `accepts only clients with a certificate (${code}). Name it with ${tlsPrefix}cert and ${tlsPrefix}key`,
    'wrong-name': `has a certificate for another name (${code}). Use a name that the certificate lists`,
    'wrong-time': `has a certificate that is not valid now (${code}). Check the clock of this machine, or renew the certificate`,
    'no-tls': `answers without TLS (${code}). Check the port, or connect without TLS`,
    reset: `does not respond (${code})`,
  };
  return `${url} ${clauses[classifyFailure(error) ?? 'reset']}.`;
}
