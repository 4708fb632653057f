import { ArrowUp, Crown } from 'lucide-react';
import type { ReactNode } from 'react';
import type { Question } from '../../../../learn/practice/question.ts';
import { listCompared } from '../../../../play/narration/decisions/compared-entries.ts';
import type { NodeId, Role } from '../../../../core/raft/types.ts';
import { entryBrief } from '../../../../ui/views/logs/log-details.tsx';
import type { PaperMessage } from '../../../../core/timeline/describe/message-fields.ts';
import { termColor } from '../../../../core/timeline/view/term-hues.ts';
import { Translatable } from '../../../widgets/translatable.tsx';
import '../../../views/logs/inspection-marks.css';
import '../../../views/logs/logs.css';
import './question-sheet.css';

interface SheetProps {
  readonly question: Question;
  readonly isAnswered: boolean;
}

function styleOfTerm({ decision }: Question, term: number): Record<string, string> {
  return { '--term': termColor(term, decision.before.termHues) };
}

/** The role in which a node sends each request. */
const senderRoles: Readonly<Record<string, Role>> = { RequestVote: 'candidate', AppendEntries: 'leader' };

/** The node before the message arrives, and that message. */
export function QuestionSheet({ question, isAnswered }: SheetProps): ReactNode {
  const { node, role, clusterSize, variables, matchIndex, from, message, answered } = question.sheet;
  const { before, input } = question.decision;
  const sentTerm = input.type === 'message' && 'term' in input.message ? input.message.term : 0;
  return (
    <div className="practice-sheet">
      <div className="practice-party" style={styleOfTerm(question, before.nodes[node]?.term ?? 0)}>
        <Disc node={node} status={role} />
        <div className="practice-state">
          <Translatable as="h3">{`You: ${role} in a cluster of ${clusterSize}`}</Translatable>
          <Fields fields={variables} />
          <Log question={question} isAnswered={isAnswered} />
          {matchIndex !== undefined && (
            <div className="practice-matches">
              <code>matchIndex</code>
              <Fields fields={matchIndex.map(([peer, index]) => [`${peer}:`, String(index)])} />
            </div>
          )}
        </div>
      </div>
      <div className="practice-party" style={styleOfTerm(question, sentTerm)}>
        <Disc node={from} status={senderRoles[message.rpc] ?? 'follower'} />
        <div className="practice-message">
          <ArrowUp aria-hidden="true" />
          {answered !== undefined && (
            <div className="practice-earlier">
              <Translatable as="h3">{`Earlier you sent ${from} ${answered.rpc}`}</Translatable>
              <Fields fields={answered.fields} />
            </div>
          )}
          <Translatable as="h3">{`${from} sends you ${answered === undefined ? '' : 'its '}${message.rpc}`}</Translatable>
          <Fields fields={message.fields} />
        </div>
      </div>
    </div>
  );
}

function Disc({ node, status }: { readonly node: NodeId; readonly status: Role }) {
  return (
    <div className="practice-disc" data-role={status} aria-hidden="true">
      {status === 'leader' && <Crown size="0.8em" />}
      {node}
    </div>
  );
}

function Fields({ fields }: Pick<PaperMessage, 'fields'>) {
  return (
    <dl className="practice-fields">
      {fields.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt> <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function Log({ question, isAnswered }: SheetProps) {
  const { sheet, decision } = question;
  const commitIndex = decision.before.nodes[sheet.node]?.commitIndex ?? 0;
  const compared = isAnswered ? listCompared(decision).filter(({ node }) => node === sheet.node) : [];
  return (
    <div className="practice-log">
      <code>log</code>
      {sheet.log.length === 0 ? (
        <span>empty</span>
      ) : (
        <ol aria-label="Your log">
          {sheet.log.map((entry) => (
            <li key={entry.index} style={styleOfTerm(question, entry.term)}>
              <small>{entry.index}</small>
              <div>
                <div className={entry.index > commitIndex ? 'log-cell uncommitted' : 'log-cell'}>
                  <span className="log-term">{entry.term}</span>
                  <span className="log-text">{entryBrief(entry)}</span>
                </div>
                {entry.index === commitIndex && (
                  <div className="log-commit" role="img" aria-label="committed up to here" />
                )}
                {compared.some(({ index }) => index === entry.index) && (
                  <div className="log-compared" role="img" aria-label="compared" />
                )}
              </div>
            </li>
          ))}
        </ol>
      )}
    </div>
  );
}
