/** The errors of Go's TLS, which all the clients use. */
const faults = [
  [
    'client-certificate',
    /remote error: tls: (?:bad certificate|certificate required|unknown certificate|expired certificate)/,
  ],
  ['unknown-authority', /certificate signed by unknown authority|certificate is not trusted/],
  ['expired', /certificate has expired or is not yet valid/],
  ['wrong-name', /certificate is (?:not )?valid for|contain any IP SANs|relies on legacy Common Name/],
  ['plain-server', /HTTP response to HTTPS client|first record does not look like a TLS handshake/],
  ['plain-client', /HTTP request to an HTTPS server/],
] as const;

export type TlsFault = (typeof faults)[number][0];

export const tlsFaultIn = (error: string): TlsFault | undefined =>
  faults.find(([, pattern]) => pattern.test(error))?.[0];
