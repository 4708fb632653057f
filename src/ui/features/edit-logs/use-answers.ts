import { useMemo, useState } from 'react';
import { isSafeEntry, tellAnalysis, type ToldAnalysis } from '../../../learn/typed-logs/answer-words.ts';
import type { EntryPlace, Position } from '../../../learn/typed-logs/position.ts';
import { type Marks, marksOf, noMarks, termAt } from './marks.ts';
import { type Analyzed, useAnalysis } from './use-analysis.ts';

interface ShownAnswers {
  /** True while the rest is about an earlier position. */
  readonly isSearching: boolean;
  readonly failure: string | undefined;
  readonly analyzed: Analyzed | undefined;
  readonly told: ToldAnalysis | undefined;
  readonly isImpossible: boolean;
  readonly marks: Marks;
  /** The entry whose loss the last answer tells. */
  readonly chosen: EntryPlace | undefined;
  /** Has no effect while that entry is safe. */
  readonly choose: (entry: EntryPlace) => void;
}

/** The answers about a position. `broken` is the assumption of the model that its run breaks, which takes the place of a "no". */
export function useAnswers(position: Position | undefined, broken: string | undefined): ShownAnswers {
  const outcome = useAnalysis(position);
  const [selected, choose] = useState<EntryPlace>();
  const isSearching = position !== undefined && outcome?.position !== position;
  const analyzed = position && outcome && 'analysis' in outcome ? outcome : undefined;
  const failure = !isSearching && outcome && 'error' in outcome ? outcome.error : undefined;
  const isRefuted = analyzed?.analysis.possibility.type === 'impossible';
  const told = useMemo(() => {
    const words = analyzed && tellAnalysis(analyzed.position, analyzed.analysis);
    if (words === undefined || !isRefuted || broken === undefined) return words;
    const possible = { ...words.possible, title: 'Not under these assumptions', sentences: [broken] };
    return { ...words, headline: 'These logs are outside the model', possible };
  }, [analyzed, isRefuted, broken]);
  const chosen = analyzed && selected && canBeLost(analyzed, selected) ? selected : told?.safe?.unsafe;
  const isImpossible = isRefuted && broken === undefined;
  const hasMarks = analyzed?.position.nodes.length === position?.nodes.length && isImpossible === isRefuted;
  const marks = analyzed && hasMarks ? marksOf(analyzed, chosen) : noMarks;
  return { isSearching, failure, analyzed, told, isImpossible, marks, chosen, choose };
}

function canBeLost({ position, analysis: { safe } }: Analyzed, entry: EntryPlace): boolean {
  return safe !== undefined && termAt(position, entry) !== undefined && !isSafeEntry(position, safe, entry);
}
