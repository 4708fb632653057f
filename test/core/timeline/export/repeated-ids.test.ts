import { expect, it } from 'vitest';
import { readTrace } from '../../../../src/core/check/traces/read-content.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { excerptOf, rowsOf } from '../../../../src/core/timeline/export/excerpt.ts';
import { writeRaftTrace } from '../../../../src/core/timeline/export/raft-trace.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';

it('a Raft trace can be read again if etcd has repeated a pre-vote, whose id is then the same', () => {
  const timeline = new Timeline(defaultRunConfig);
  const messageId = 'pre-vote 2 n1 n3';
  const message = { type: 'pre-vote', term: 2, lastLogIndex: 0, lastLogTerm: 0 } as const;
  for (const atUs of [1_000, 900_000]) {
    const dueUs = atUs + 1_000;
    const flight = { messageId, to: 'n3', dueUs, delivery: 'sent', isDuplicate: false, message } as const;
    timeline.append([
      { atUs, actor: 'n1', event: { type: 'message-sent', ...flight } },
      { atUs: dueUs, actor: 'n3', event: { type: 'message-received', messageId, from: 'n1', messageType: 'pre-vote' } },
    ]);
  }
  const excerpt = excerptOf(timeline, {}, { seed: 0 });
  const read = readTrace([...writeRaftTrace(excerpt, rowsOf(excerpt))].join(''));
  if (read === undefined || 'error' in read) throw new Error(read?.error);
  const flights = read.trace.events.flatMap(({ atUs, event }) =>
    event.type === 'message-sent' ? [[event.delivery, event.dueUs - atUs]] : [],
  );
  expect(flights).toEqual([
    ['sent', 1_000],
    ['sent', 1_000],
  ]);
});
