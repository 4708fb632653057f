import { listPaperFields, type PaperMessage } from '../../core/timeline/describe/message-fields.ts';
import type { MessageView } from '../../core/timeline/view/view.ts';
import type { Sheet, Topic } from './question.ts';
import { readNode, type PracticeCluster } from './practice-cluster.ts';

const prompts: Readonly<Record<Topic, string>> = {
  votes: 'What do you do?',
  appends: 'What do you do? The lists show each entry’s term.',
  // Figure 2 lets a leader take any N that qualifies.
  commits: 'What is the highest commitIndex you can set?',
};

/** Describes a waiting message and its receiver. */
export function readSheet(topic: Topic, cluster: PracticeCluster, asked: MessageView): Sheet {
  const { view, config } = cluster.timeline;
  const { id, role, term, votedFor, commitIndex, log, progress } = readNode(view, asked.to);
  const answered = asked.message.type === 'append-entries-reply' ? cluster.findCause(asked) : undefined;
  return {
    node: id,
    clusterSize: config.nodes,
    role,
    variables: [
      ['currentTerm', String(term)],
      topic === 'votes' ? ['votedFor', votedFor ?? 'none'] : ['commitIndex', String(commitIndex)],
    ],
    log: log.toArray(),
    matchIndex: answered && Object.entries(progress).map(([peer, { matchIndex }]) => [peer, matchIndex] as const),
    from: asked.from,
    message: toPaperMessage(asked),
    answered: answered && toPaperMessage(answered),
    prompt: prompts[topic],
  };
}

function toPaperMessage({ message, from }: MessageView): PaperMessage {
  const described = listPaperFields(message, from);
  if (described === undefined) throw new Error(`The paper has no message ${message.type}.`);
  return described;
}
