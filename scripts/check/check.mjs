import '../node-version.mjs';
import { runChecks } from './checks.mjs';
import { ensureInstalled } from '../install/install.mjs';
import { formatSum } from '../test/test-report.mjs';

await ensureInstalled();
const counts = await runChecks();
console.log(formatSum([counts]));
if (counts.failed > 0) process.exitCode = 1;
