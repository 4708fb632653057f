import type { Setting } from '../../../model/guide.ts';

/** False if the version is unknown. */
export function isBefore3x({ version }: Setting, minor: number): boolean {
  return version !== undefined && (version[0] < 3 || (version[0] === 3 && version[1] < minor));
}

export const isRancher = ({ product = '' }: Setting): boolean => ['k3s', 'rke2', 'k3s-or-rke2'].includes(product);

export const rancherProgramOf = ({ product }: Setting): string => (product === 'rke2' ? 'rke2' : 'k3s');

/** A whole command, with the certificates where the product keeps them. */
export function etcdctl(setting: Setting, command: string, endpoints: 'ENDPOINT' | 'ENDPOINTS' = 'ENDPOINT'): string {
  return `${etcdctlOf(setting)} ${command} --endpoints=${endpoints}${certificatesOf(setting)}`;
}

/** The tool that works on files. */
export const etcdutlOf = (setting: Setting): string => (isBefore3x(setting, 5) ? etcdctlOf(setting) : 'etcdutl');

/** A sentence to append to a step that uses that tool. */
export const toolNoteOf = ({ version }: Setting): string =>
  version === undefined ? ' Before etcd 3.5, the tool is etcdctl.' : '';

const etcdctlOf = (setting: Setting): string => (isBefore3x(setting, 4) ? 'ETCDCTL_API=3 etcdctl' : 'etcdctl');

function certificatesOf(setting: Setting): string {
  if (isRancher(setting)) {
    return certificatesIn(`/var/lib/rancher/${rancherProgramOf(setting)}/server/tls/etcd`, 'server-ca', 'client');
  }
  return setting.product === 'kubeadm' ? certificatesIn('/etc/kubernetes/pki/etcd', 'ca', 'peer') : '';
}

const certificatesIn = (folder: string, authority: string, client: string): string =>
  ` --cacert=${folder}/${authority}.crt --cert=${folder}/${client}.crt --key=${folder}/${client}.key`;

export function manualOf(setting: Setting, page: string): string {
  const minor = [4, 5].find((candidate) => isBefore3x(setting, candidate + 1)) ?? 6;
  return `https://etcd.io/docs/v3.${minor}/op-guide/${page}/`;
}
