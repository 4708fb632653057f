import { runNpm } from '../programs/run-npm.mjs';

/** How long the registry may take, milliseconds. */
const timeoutMs = 8_000;

/**
 * Asks the registry for security advisories about the installed packages.
 *
 * @returns {Promise<{ answered: false } | { answered: true, advisories: readonly string[] }>} one line per advisory
 */
export async function findAdvisories() {
  const { output } = await runNpm(['audit', '--json', '--fetch-retries=0', `--fetch-timeout=${timeoutMs}`]);
  return readAudit(output);
}

/**
 * Parses the output of `npm audit --json`.
 *
 * @typedef {{ name: string, severity: string, range: string }} Vulnerability
 * @param {string} output
 * @returns {{ answered: false } | { answered: true, advisories: readonly string[] }}
 */
export function readAudit(output) {
  const start = output.indexOf('{');
  const end = output.lastIndexOf('}');
  /** @type {{ vulnerabilities?: Record<string, Vulnerability> }} */
  let report;
  try {
    report = /** @type {typeof report} */ (JSON.parse(output.slice(start, end + 1)));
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
