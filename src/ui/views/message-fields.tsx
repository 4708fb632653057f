import type { ReactElement } from 'react';
import { listPaperFields } from '../../core/timeline/describe/message-fields.ts';
import type { MessageView } from '../../core/timeline/view/view.ts';
import { contextOf } from '../../play/narration/narrated.ts';
import { usePlayground } from '../state/hooks.ts';
import './message-fields.css';

/** The fields of a message under the names of the paper. Traces and other programs need not report them all, so they get none. */
export function MessageFields({ from, message }: Pick<MessageView, 'from' | 'message'>): ReactElement | null {
  const isComplete = usePlayground((playground) => contextOf(playground).origin === 'simulator');
  const paper = listPaperFields(message, from);
  if (!isComplete || paper === undefined) return null;
  return (
    <div className="message-fields" role="group" aria-label={`Fields of the ${paper.rpc}`}>
      <b>{paper.rpc}</b>
      <dl>
        {paper.fields.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}
