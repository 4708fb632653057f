import { secondsOf } from '../../../core/base/text.ts';
import { type FigureRow, writeFigure } from './compared-figures.ts';
import { runNames } from './compared-moment.tsx';

/** The figures of both runs from their start. Rows that differ are marked. */
export function FigureTable({ rows, endUs }: { readonly rows: readonly FigureRow[]; readonly endUs: number }) {
  return (
    <table className="compare-wide compare-nodes" aria-label="Figures">
      <thead>
        <tr>
          <th scope="col">{`0 to ${secondsOf(endUs)}\u00A0s`}</th>
          {runNames.map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ title, figures }) => {
          const cells = figures.map(writeFigure);
          return (
            <tr key={title} data-different={cells[0] === cells[1] ? undefined : ''}>
              <th scope="row">{title}</th>
              {runNames.map((name, place) => (
                <td key={name}>{cells[place]}</td>
              ))}
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}
