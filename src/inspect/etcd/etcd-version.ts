/**
 * Returns a clause if a version of etcd, such as `3.3.25`, is too old. Before 3.4, etcd has no learners, no option `--logger`, and
 * no gateway at `/v3`. `subject` names what has that version.
 */
export function describeOldEtcd(subject: string, version: string): string | undefined {
  return /^(?:[0-2]\.|3\.[0-3]\.)/.test(version)
    ? `Whitewater needs etcd 3.4 or newer; ${subject} is ${version}`
    : undefined;
}
