import './node-version.mjs';
import { runChecks } from './checks.mjs';
import { ensureInstalled } from './install.mjs';
import { formatSum } from './test-report.mjs';

await ensureInstalled();
const counts = await runChecks();
console.log(formatSum([counts]));
if (counts.failed > 0) process.exitCode = 1;
