/** A page that hangs gives no report. */
const REPORT_LIMIT_MS = 5_000;

/** An expression for a page. Without Web Locks, the locks are the databases whose names end with `/lock`. */
const READ_STORAGE = `(async () => {
  const ask = (question) =>
    Promise.race([(async () => question())().catch(String), new Promise((end) => setTimeout(end, 2000, 'no answer'))]);
  const listLocks = (state) => ask(async () => (await navigator.locks.query())[state].map(({ name }) => name));
  const [held, awaited, databases] = await Promise.all([
    listLocks('held'),
    listLocks('pending'),
    ask(async () => (await indexedDB.databases()).map(({ name }) => name)),
  ]);
  const notices = [...document.querySelectorAll('.notice, .missing-run, .start-message')].map((one) => one.textContent);
  return JSON.stringify({ page: location.pathname, 'held locks': held, 'awaited locks': awaited, databases, notices }, null, 2);
})()`;

interface Evaluating {
  evaluate(expression: string): Promise<unknown>;
}

/** Prints the locks, the databases and the notices of the pages of a failed test. */
export async function printStorageOf(pages: readonly Evaluating[]): Promise<void> {
  const limit = new Promise(
    (resolve) => void setTimeout(resolve, REPORT_LIMIT_MS, 'The page does not answer.').unref(),
  );
  const reports = await Promise.all(
    pages.map((page) => Promise.race([page.evaluate(READ_STORAGE).catch(String), limit])),
  );
  for (const [place, report] of reports.entries()) {
    process.stderr.write(`Tab ${place + 1} of the failed test: ${String(report)}\n`);
  }
}
