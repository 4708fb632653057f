import type { LogFile } from '../model/evidence.ts';
import type { Guide, Setting } from '../model/guide.ts';

/** A product shows in the lines of a start, or in every line. So the ends of a log are enough. */
const END_LINES = 500;

const endsOf = ({ lines }: LogFile): readonly string[] =>
  [...lines.slice(0, END_LINES), ...lines.slice(-END_LINES)].map(({ text }) => text);

/** Its programs and folders, the names of its services, and its keys in etcd. */
const KUBERNETES = /\bkube|k8s|\/pods\/|\.svc\b|\/registry\/|CrashLoopBackOff/i;

export function mentionsKubernetes(logs: readonly LogFile[]): boolean {
  return logs.some((log) => [log.path, log.program ?? '', ...endsOf(log)].some((text) => KUBERNETES.test(text)));
}

/** Finds the product and the version that wrote the logs. */
export function settingOf({ products = {}, version }: Guide, logs: readonly LogFile[]): Setting {
  const productIn = (texts: readonly string[]): string | undefined =>
    Object.entries(products).find(([, pattern]) => texts.some((text) => pattern.test(text)))?.[0];
  const product = productIn(logs.flatMap(({ program }) => program ?? [])) ?? productIn(logs.flatMap(endsOf));
  return { product, version: version && versionOf(version, logs) };
}

/** Undefined if the logs end with different versions. */
function versionOf(pattern: RegExp, logs: readonly LogFile[]): Setting['version'] {
  const [first, ...others] = logs.flatMap(({ lines }) => {
    const [, major, minor] = pattern.exec(lines.toReversed().find(({ text }) => pattern.test(text))?.text ?? '') ?? [];
    return minor === undefined ? [] : [[Number(major), Number(minor)] as const];
  });
  return others.every((other) => other.join() === first?.join()) ? first : undefined;
}
