import type { Inputs, TimeFeature } from './features-inputs.ts';
import { resolve } from 'node:path';

const FORMATS = [
  'html',
  'markdown',
  'ndjson',
  'csv',
  'mermaid',
  'chrome',
  'shiviz',
  'jepsen',
  'knossos',
  'raft',
  'dump',
];

/** Times the commands that need no cluster, with the start of Node.js. */
export async function timeCommands({ scale, whitewater }: Inputs, time: TimeFeature): Promise<void> {
  const exported = (file: string, format: string): string[] => [
    'export',
    file,
    '--format',
    format,
    '-o',
    `out.${format}`,
  ];
  const commands: readonly (readonly [feature: string, args: readonly string[]])[] = [
    ['check a run of a minute', ['check', 'lesson.json']],
    ['check its timeline', ['check', 'lesson.ndjson']],
    ['check its Raft trace', ['check', 'lesson.raft']],
    ['check its ShiViz log', ['check', 'lesson.shiviz']],
    ['check its history', ['check', 'lesson.jepsen']],
    ...FORMATS.map((format) => [`export that run as ${format}`, exported('lesson.json', format)] as const),
    ['check its report', ['check', 'out.html']],
    ['export its timeline as html', exported('lesson.ndjson', 'html')],
    ['export a run of 50 episodes as html', exported('episodes.json', 'html')],
    ['check that report', ['check', 'out.html']],
    ['export those episodes as markdown', exported('episodes.json', 'markdown')],
    ['export a run of 6 nodes as html', exported('nodes.json', 'html')],
    ['export a run of 200 keys as markdown', exported('keys.json', 'markdown')],
    ['check a story of 3 steps', ['check', 'story.yaml']],
    ['mark 30 links', ['check', 'task.yaml', 'links.csv']],
    ['analyze logs of 3 entries', ['analyze', 'logs.txt']],
    ['open a log of 10 MB', ['open', 'n1.log']],
    ['open it in gzip', ['open', 'n1.log.gz']],
    ['open it as a redacted page', ['open', 'n1.log', '--redact', '--html', 'redacted.html']],
    ['open a write-ahead log of 6.4 MB', ['open', 'n2']],
    ['test a Raft in 20 random runs', ['test', resolve('examples/raft.ts'), '--only=random', `--runs=${20 * scale}`]],
    ['lab timeouts, 100 crashes a row', ['lab', 'timeouts', `--seeds=${100 * scale}`]],
    ['lab regions, 1 failure a region', ['lab', 'regions', `--seeds=${scale}`]],
  ];
  for (const [feature, args] of commands) await time(`command: ${feature}`, () => whitewater(args));
}
