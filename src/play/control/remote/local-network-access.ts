const LOOPBACK_HOST = /^(?:127(?:\.\d+){3}|\[::1\]|(?:.+\.)?localhost)$/;

/** The types of the DOM do not list these names yet. */
interface NetworkPermissions {
  query(descriptor: { readonly name: string }): Promise<PermissionStatus>;
}

/**
 * From Chrome 147 on, a public site needs a permission for a WebSocket to a local address. A blocked socket fails like a refused one, so
 * only the permission hints at the cause. It proves nothing, because a page cannot tell which addresses the browser takes for local.
 * So the hint follows the sentence `failure`. Returns undefined if the permission is granted or does not exist.
 */
export async function describeMissingAccess(address: string, failure: string): Promise<string | undefined> {
  const { host, hostname } = new URL(address);
  if (host === location.host) return undefined;
  const isLoopback = LOOPBACK_HOST.test(hostname);
  const state = await readPermission(isLoopback ? 'loopback-network' : 'local-network');
  const ownPage = `the node's own page at ${address.replace(/^ws/, 'http')}`;
  // The question is unanswered, or this site needs no permission.
  if (state === 'prompt') {
    return `${failure} If a cluster runs there and the browser asks for permission, allow it and attach again, or open ${ownPage}.`;
  }
  if (state !== 'denied') return undefined;
  const place = isLoopback ? 'programs on this machine' : 'the local network';
  // Only a secure site can get the permission.
  const advice = isSecureContext ? "Allow that in the site's settings, or open" : 'Open';
  return (
    `${failure} The browser denies this site access to ${place}, which can be the cause if a cluster runs there. ` +
    `${advice} ${ownPage}.`
  );
}

async function readPermission(name: string): Promise<PermissionState | undefined> {
  try {
    const permissions: NetworkPermissions = navigator.permissions;
    return (await permissions.query({ name })).state;
  } catch {
    // This browser has no such permission.
    return undefined;
  }
}
