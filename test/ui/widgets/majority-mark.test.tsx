import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import type { Tallies } from '../../../src/core/base/tally.ts';
import { MajorityMark, measureMajorityMark } from '../../../src/ui/widgets/majority-mark.tsx';

/** Reads the drawing back: its rows from left to right, with one character for each shape. */
function rowsOf(...tallies: Tallies): readonly string[] {
  const markup = renderToStaticMarkup(<MajorityMark tallies={tallies} unit="vote" />);
  const [filled = [], hollow = [], line = []] = [...markup.matchAll(/ d="([^"]*)"/g)].map(([, path = ''], kind) =>
    [...path.matchAll(/M([\d.]+),([\d.]+)/g)].map(([, x, y]) => ({ x: Number(x), y, sign: '●○|'[kind] })),
  );
  const shapes = [...filled, ...hollow];
  return [...new Set(shapes.map(({ y }) => y))]
    .sort((a, b) => Number(a) - Number(b))
    .map((y) =>
      [...shapes.filter((shape) => shape.y === y), ...line]
        .sort((a, b) => a.x - b.x)
        .map(({ sign }) => sign)
        .join(''),
    );
}

describe('The mark for a majority', () => {
  it('has a dot for each voter, and a line after the number needed', () => {
    expect(rowsOf({ count: 2, voters: 5 })).toEqual(['●●○|○○']);
    expect(rowsOf({ count: 4, voters: 5 })).toEqual(['●●●|●○']);
    expect(rowsOf({ count: 2, voters: 4 })).toEqual(['●●○|○']);
    expect(rowsOf({ count: 1, voters: 1 })).toEqual(['●|']);
    expect(rowsOf({ count: 2, voters: 4, needed: 2 })).toEqual(['●●|○○']);
  });

  it('has a row for each set of a joint configuration', () => {
    expect(rowsOf({ count: 2, voters: 3 }, { count: 1, voters: 5 })).toEqual(['●●|○', '●○○|○○']);
  });

  it('keeps its width with many voters, and becomes a bar when dots would be too small to count', () => {
    expect(rowsOf({ count: 8, voters: 15 })).toEqual(['●●●●●●●●|○○○○○○○']);
    expect(rowsOf({ count: 20, voters: 64 })).toEqual(['●○|○']);
    expect(measureMajorityMark([{ count: 20, voters: 64 }]).width).toBe(
      measureMajorityMark([{ count: 2, voters: 7 }]).width,
    );
  });

  it('tells screen readers the count and the number needed', () => {
    const one = { count: 1, voters: 5 };
    expect(renderToStaticMarkup(<MajorityMark tallies={[one]} unit="vote" />)).toContain('"1 vote, needs 3"');
    expect(renderToStaticMarkup(<MajorityMark tallies={[{ count: 2, voters: 3 }, one]} unit="copy" />)).toContain(
      '"2 copies among the old voters, needs 2; 1 copy among the new voters, needs 3"',
    );
  });
});
