import { CircleCheck, CircleHelp, OctagonAlert, TriangleAlert } from 'lucide-react';
import type { Explained } from '../../../inspect/report/explain.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { LaterSteps, StepView } from './steps.tsx';
import './answer.css';

type Section = Explained['answer'][number];
type Statement = Section['rows'][number]['statements'][number];

const icons = { healthy: CircleCheck, degraded: TriangleAlert, down: OctagonAlert, unknown: CircleHelp };

const meanings = {
  seen: 'The lines say so.',
  inferred: 'The lines do not say so. It is the best explanation for them.',
};

/** The state of a Raft group, with its cause, the steps to take and the lines that show it. */
export function AnswerSection({ head, rows }: Section) {
  return (
    <div className="diagnosis">
      {head !== undefined && <Head {...head} />}
      <dl>
        {rows.map(({ kind, label, statements }) => (
          <div key={kind} data-kind={kind}>
            <Translatable as="dt">{label}</Translatable>
            <dd>
              {statements.map((statement) => (
                <StatementView key={JSON.stringify(statement)} {...statement} />
              ))}
            </dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

function Head({ health, healthLabel, label, basis, headline, rest }: NonNullable<Section['head']>) {
  const Icon = icons[health];
  return (
    <div className="diagnosis-head">
      <p className="diagnosis-health" data-health={health}>
        <Translatable as="strong">
          <Icon size={16} aria-hidden="true" />
          {healthLabel}
        </Translatable>
        <span>
          <Translatable>{label}</Translatable> <Basis basis={basis} />
        </span>
      </p>
      <Translatable as="h4">{headline}</Translatable>
      {rest !== '' && <Translatable as="p">{rest}</Translatable>}
    </div>
  );
}

function Basis({ basis }: { readonly basis: keyof typeof meanings }) {
  return (
    <Translatable className="diagnosis-basis" data-basis={basis} title={meanings[basis]}>
      {basis}
    </Translatable>
  );
}

function StatementView({ text, step, laterSteps, basis, lines = [] }: Statement) {
  return (
    <>
      {step !== undefined && <StepView {...step} />}
      {laterSteps !== undefined && <LaterSteps steps={laterSteps} />}
      {text !== undefined && (
        <p>
          {basis !== undefined && <Basis basis={basis} />} <Translatable>{text}</Translatable>
        </p>
      )}
      {lines.length > 0 && (
        <ul className="diagnosis-lines">
          {lines.map(({ place, parts: [before, message, after], repeats }) => (
            <li key={place + before + message + after}>
              <span>
                {place} {repeats !== undefined && <small>{repeats}</small>}
              </span>
              <samp>
                {before}
                <b>{message}</b>
                {after}
              </samp>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
