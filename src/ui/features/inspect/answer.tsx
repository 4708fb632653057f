import { Fragment } from 'react';
import { CircleCheck, CircleHelp, OctagonAlert, TriangleAlert } from 'lucide-react';
import type { Explained } from '../../../cluster/files/open-file.ts';
import './answer.css';

type Section = Explained['answer'][number];
type Statement = Section['rows'][number]['statements'][number];

const icons = { healthy: CircleCheck, degraded: TriangleAlert, down: OctagonAlert, unknown: CircleHelp };

const meanings = {
  seen: 'The lines say so.',
  inferred: 'The lines do not say so. It is the best explanation for them.',
};

/** The state of a Raft group, with its cause, the lines that show it and the next step. */
export function AnswerSection({ head, rows }: Section) {
  return (
    <div className="diagnosis">
      {head !== undefined && <Head {...head} />}
      <dl>
        {rows.map(({ kind, label, statements }) => (
          <div key={kind} data-kind={kind}>
            <dt>{label}</dt>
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

function Head({ health, label, basis, headline, rest }: NonNullable<Section['head']>) {
  const Icon = icons[health];
  return (
    <div className="diagnosis-head">
      <p className="diagnosis-health" data-health={health}>
        <Icon size={18} role="img" aria-label={health} />
        {label} <Basis basis={basis} />
      </p>
      <h4>{headline}</h4>
      {rest !== '' && <p>{rest}</p>}
    </div>
  );
}

function Basis({ basis }: { readonly basis: keyof typeof meanings }) {
  return (
    <span className="diagnosis-basis" data-basis={basis} title={meanings[basis]}>
      {basis}
    </span>
  );
}

function StatementView({ text, command, basis, lines = [] }: Statement) {
  return (
    <>
      {command !== undefined && (
        <p className="diagnosis-command">
          {command.map((word) => (
            <Fragment key={word}>
              <code>{word}</code>{' '}
            </Fragment>
          ))}
        </p>
      )}
      {text !== undefined && (
        <p>
          {basis !== undefined && <Basis basis={basis} />} {text}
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
