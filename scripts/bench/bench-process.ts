// Runs the benchmark module in the first argument and sends each figure to the parent process.
import { pathToFileURL } from 'node:url';

const [, , file = ''] = process.argv;

type Report = (name: string, value: number, unit: string, column?: string) => void;

const { run } = (await import(pathToFileURL(file).href)) as { run: (report: Report) => Promise<void> };
await run((name, value, unit, column) => {
  process.send?.({ case: name, value, unit, column });
});
process.disconnect?.();
