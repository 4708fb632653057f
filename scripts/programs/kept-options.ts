/** The options of `host`, `join` and `leave`. */
const options = [
  'address',
  'data',
  'election-timeout',
  'json',
  'name',
  'new',
  'no-check-quorum',
  'no-open',
  'nodes',
  'port',
  'show-secret',
];

/** Returns the options that npm has kept as settings of its own, because no `--` preceded them. PowerShell can drop a bare `--`. */
export function findKeptOptions(env: NodeJS.ProcessEnv): string[] {
  return options
    .filter((name) => env[`npm_config_${name.replace(/^no-/, '').replaceAll('-', '_')}`] !== undefined)
    .map((name) => `--${name}`);
}
