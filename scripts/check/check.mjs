import '../node-version.mjs';

const { runChecks } = await import('./checks.ts');
const { ensureInstalled } = await import('../install/install.ts');
const { formatSum } = await import('../test/test-report.ts');

await ensureInstalled();
const counts = await runChecks();
console.log(formatSum([counts]));
if (counts.failed > 0) process.exitCode = 1;
