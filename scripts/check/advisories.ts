import { runNpm } from '../programs/run-npm.ts';

/** How long the registry may take, milliseconds. */
const timeoutMs = 8_000;

/**
 * Asks the registry for security advisories about the installed packages.
 *
 * @returns one line per advisory
 */
export async function findAdvisories(): Promise<
  { answered: false } | { answered: true; advisories: readonly string[] }
> {
  const { output } = await runNpm(['audit', '--json', '--fetch-retries=0', `--fetch-timeout=${timeoutMs}`]);
  return readAudit(output);
}

interface Vulnerability {
  name: string;
  severity: string;
  range: string;
}

/** Parses the output of `npm audit --json`. */
export function readAudit(output: string): { answered: false } | { answered: true; advisories: readonly string[] } {
  const start = output.indexOf('{');
  const end = output.lastIndexOf('}');
  let report: { vulnerabilities?: Record<string, Vulnerability> };
  try {
    report = JSON.parse(output.slice(start, end + 1)) as typeof report;
  } catch {
    return { answered: false };
  }
  // A registry without advisories replies with an error instead of a report.
  if (report.vulnerabilities === undefined) return { answered: false };
  const advisories = Object.values(report.vulnerabilities).map(
    ({ name, severity, range }) => `${name} ${range}: ${severity}`,
  );
  return { answered: true, advisories };
}
