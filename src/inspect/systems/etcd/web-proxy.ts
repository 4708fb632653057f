// The HTTP client of etcd obeys HTTP_PROXY and HTTPS_PROXY, also when it calls a peer.

/** Go could not connect to the proxy. An address after these words is that of the proxy. */
export const TO_PROXY = /\b(?:proxyconnect|socks connect) tcp\b/;

/** If a proxy refuses a tunnel for `https`, Go's whole error is the text of its status. No answer of a peer is reported so. */
const REFUSED_TUNNEL =
  /(?:: |"error": ?"|\()(?:Forbidden|Proxy Authentication Required|Method Not Allowed|Bad Gateway|Service Unavailable|Gateway Time-?out)(?:[")]| \(prober|\s*$)/;

/**
 * Over `http`, the proxy answers in place of the peer. etcd never answers a stream or a probe with 403, and nothing with 407. A status
 * from 500 on does not count, because a load balancer also gives it for a peer that is down.
 */
const REFUSED_REQUEST =
  /(?:unhandled http status|unexpected HTTP status code) 40[37]\b|unexpected http status Proxy Authentication Required/;

/** Returns true if the error in a line about a call to a peer comes from a web proxy. */
export function isOfProxy(text: string): boolean {
  return TO_PROXY.test(text) || REFUSED_TUNNEL.test(text) || REFUSED_REQUEST.test(text);
}
