import { scaleLog } from 'd3-scale';
import { STALL_MODEL } from '../../../lab/needless-elections.ts';
import type { Summary } from '../../../lab/summary.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { seriesColor } from './plot-frame.tsx';

const rounded = (value: number): string => value.toLocaleString('en-US', { maximumSignificantDigits: 2 });

/** Shows the needless elections an hour as bars. An upper bound is hollow. */
export function ElectionRates({ summaries }: { readonly summaries: readonly Summary[] }) {
  const rows = summaries.filter((summary) => summary.type === 'failover');
  const rates = rows.flatMap(({ needless }) => needless?.perHour ?? []);
  const percentOf = scaleLog([Math.min(1, ...rates) / 2, Math.max(100, ...rates)], [0, 100]);
  return (
    <section className="lab-rates" aria-label="Needless elections">
      <Translatable as="h3">How many needless elections are there in an hour?</Translatable>
      <Translatable as="p" className="note">
        {STALL_MODEL}
      </Translatable>
      <dl>
        {rows.map(({ series, needless, withoutLeader }, place) => (
          <div key={series}>
            <dt>{series}</dt>
            {needless === undefined ? (
              <dd className="note">{withoutLeader > 0 ? 'no leader to watch' : 'not measured'}</dd>
            ) : (
              <>
                <dd
                  className="lab-bar"
                  data-bound={needless.seen === 0 ? '' : undefined}
                  style={{ color: seriesColor(place), width: `${percentOf(needless.perHour)}%` }}
                />
                <dd>
                  <b>{`${needless.seen === 0 ? 'fewer than' : 'about'} ${rounded(needless.perHour)}`}</b>{' '}
                  <span className="note">{`(${needless.seen} seen in ${describeHours(needless.hours)})`}</span>
                </dd>
              </>
            )}
          </div>
        ))}
      </dl>
      <Translatable as="p" className="note">
        The scale is logarithmic. Where none was seen, a hollow bar is the upper bound at 95 % confidence.
      </Translatable>
    </section>
  );
}

function describeHours(hours: number): string {
  if (hours >= 1) return `${rounded(hours)} h`;
  return hours >= 1 / 60 ? `${rounded(hours * 60)} min` : `${rounded(hours * 3_600)} s`;
}
