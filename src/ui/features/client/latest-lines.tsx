import { Activity, Info, TriangleAlert } from 'lucide-react';
import { type CSSProperties, useRef } from 'react';
import { type Load, loadRate } from '../../../timeline/run/load.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { progressOf, RequestLine } from '../../views/requests/request-line.tsx';
import { nameBriefly } from '../../narration/request-words.ts';
import type { Answer } from './use-commands.ts';
import { countOf, percent, pluralize } from '../../../base/text.ts';
import { Button } from '../../widgets/button.tsx';
import { useBoxSize } from '../../widgets/use-box-size.ts';

const LINES = 2;
/** Estimated widths in pixels, because measuring a text would lay the page out: a letter, a letter of a name, the icon. */
const LETTER_PX = 6.7;
const NAME_LETTER_PX = 8.5;
const ICON_PX = 32;

interface LatestLinesProps {
  readonly answer: Answer | undefined;
  /** Shown in place of the requests, while a list below shows those or the help. */
  readonly hint: string | undefined;
  /** True if the graph of a load is right below. */
  readonly hasGraph: boolean;
}

/** Two lines: the answer to a command, the running load and the latest requests. The first may take both lines. */
export function LatestLines({ answer, hint, hasGraph }: LatestLinesProps) {
  const box = useRef<HTMLDivElement>(null);
  const { width } = useBoxSize(box);
  const requests = usePlayground(({ view }) => view.requests);
  const load = usePlayground(({ view }) => view.world.load);
  const newestPx = usePlayground((playground) => {
    const newest = playground.view.requests.last();
    if (newest === undefined) return 0;
    return nameBriefly(newest.operation).length * NAME_LETTER_PX + progressOf(newest, playground).length * LETTER_PX;
  });
  const linesFor = (textPx: number): number => (ICON_PX + textPx > width ? LINES : 1);
  const isAnswerShown = answer !== undefined && !hasOwnLine(answer);
  const afterAnswer = LINES - (isAnswerShown ? linesFor(answer.text.length * LETTER_PX) : 0);
  const isLoadShown = load !== undefined && afterAnswer > 0;
  const room = afterAnswer - (isLoadShown ? 1 : 0);
  const newestLines = Math.min(room, linesFor(newestPx));
  const count = hint === undefined && room > 0 ? room - newestLines + 1 : 0;
  const latest = requests.takeLast(count).reverse().toArray();
  const Icon = answer?.tone === 'problem' ? TriangleAlert : Info;
  return (
    <div ref={box} className="latest-lines" style={{ '--lines': newestLines } as CSSProperties}>
      <p className={isAnswerShown ? `said ${answer.tone}` : 'said visually-hidden'} role="status" title={answer?.text}>
        {isAnswerShown && <Icon size={16} aria-hidden="true" />}
        <span>{answer?.text}</span>
      </p>
      {latest.map((request) => (
        <RequestLine key={request.requestId} request={request} />
      ))}
      {isLoadShown && <LoadLine load={load} hasGraph={hasGraph} />}
      {room > 0 && latest.length === 0 && (hint !== undefined || room === LINES) && (
        <p className="note latest-hint" style={{ '--lines': room } as CSSProperties}>
          {hint ?? 'Write a key, and watch it reach every log.'}
        </p>
      )}
    </div>
  );
}

/** The line of a request or a load says more than its answer, which is then only for screen readers. */
function hasOwnLine({ tone, command }: Answer): boolean {
  if (tone === 'problem') return false;
  if (command?.type !== 'action') return command?.type === 'operation';
  return command.action.type === 'set-load' && command.action.load !== undefined;
}

function LoadLine({ load, hasGraph }: { readonly load: Load; readonly hasGraph: boolean }) {
  const { act, show } = useActions();
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const title = `${pluralize(load.clients, 'client')}, each with a request every ${countOf(load.intervalMs)} ms`;
  const rate = pluralize(Number(loadRate(load).toFixed(1)), 'request');
  const mode = load.reads === undefined ? '' : ` (${load.reads})`;
  return (
    <p className="load-line" title={title}>
      <Activity size={16} aria-hidden="true" />
      <span className="one-line">{`${rate} a second, ${percent(load.readShare)} reads${mode}`}</span>
      {!hasGraph && (
        <Button look="link" aria-label="Graph of the load" onClick={() => show('load')}>
          Graph
        </Button>
      )}
      {!isFile && (
        <Button look="link" className="load-stop" aria-label="Stop the load" onClick={() => act({ type: 'set-load' })}>
          Stop
        </Button>
      )}
    </p>
  );
}
