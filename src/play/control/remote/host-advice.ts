import { LOCAL_PAGE_HOST, machineIpOf } from '../../../adapter/protocol/hosted/address-scope.ts';

/** Completes an advice to get an invitation, if `host:port` can be the host's local page. An invitation leads to a guest's page. */
export function addHostAdvice(advice: string, address: string): string {
  if (machineIpOf(address) !== LOCAL_PAGE_HOST) return advice;
  return `${advice} If you are the host, use the page that whitewater host has opened, or start it again with --show-secret.`;
}
