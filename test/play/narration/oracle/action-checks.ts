import { isDeepStrictEqual as isEqual } from 'node:util';
import type { Tallies } from '../../../../src/core/base/tally.ts';
import type { ActionFact, Harm } from '../../../../src/play/narration/facts/fact.ts';
import { isSmallMove } from '../../../../src/play/narration/facts/small-moves.ts';
import type { Checks } from './check.ts';
import type { Recording, Step } from './recording.ts';
import { countVoters, listLeaders, listPeers, listRunning, type NodeState, type State } from './state.ts';

export const actionChecks: Checks<ActionFact['type']> = {
  action: {
    evidence: ['action'],
    judge({ action, isContact, message, harm }, { recording, step, fromIndex }) {
      const packet = 'messageId' in action ? recording.findPacket(action.messageId) : undefined;
      return {
        action: isEqual(action, step.action),
        isContact: !isContact,
        message: message === undefined || (packet?.isLost === false && isEqual(message, packet.message)),
        harm: isEqual(harm, measureHarm(recording, step, fromIndex)),
      };
    },
    listDue: ({ steps }) =>
      steps.filter(
        ({ action, before }) => action !== undefined && action.type !== 'request' && !isSmallMove(action, { before }),
      ),
  },
  // Only the page of a real cluster records these: see open-links.test.ts.
  'open-links': { evidence: ['action'], judge: () => ({ isReal: false }), listDue: () => [] },
  'restart-of-all': {
    evidence: ['action'],
    judge({ isReload }, { recording: { steps }, step, earlier, fromIndex }) {
      const moment = steps.filter(({ atUs, number }) => atUs === step.atUs && number <= step.number);
      const nodes = [...step.after.nodes.values()];
      const disks = moment.flatMap((one) => one.disks);
      const last = moment.at(-2);
      const hasReloaded =
        step.action?.type === 'power-return' && last?.action?.type === 'power-failure' && last.action.clients;
      return {
        started: nodes.every(({ id, host }) => moment[0]?.before.nodes.get(id)?.host !== host),
        all: isReload || nodes.length === step.after.world.nodes.length,
        fromDisks: nodes.every(({ term, log }) =>
          disks.some((disk) => disk.term === term && isEqual(disk.entries, log)),
        ),
        forgotten: nodes.every(
          ({ role, commitIndex, snapshot }) => role === 'follower' && commitIndex === (snapshot?.index ?? 0),
        ),
        isReload: isReload ? hasReloaded && earlier[0] === last : !hasReloaded || fromIndex > 0,
      };
    },
    listDue: ({ steps }) =>
      steps.filter(({ action, disks, after }) => action !== undefined && disks.length === after.world.nodes.length),
  },
  refusal: {
    evidence: ['membership-refused', 'snapshot-refused', 'transfer-refused'],
    judge({ node, event }, { recording: { steps }, step }) {
      const [was, is] = [step.before.nodes.get(node), step.after.nodes.get(node)];
      if (event.type === 'snapshot-refused') {
        const asked = steps.slice(0, step.number + 1).some(({ action }) => isEqual(action, { type: 'snapshot', node }));
        return {
          asked,
          unchanged: was?.snapshot === is?.snapshot,
          reason: (event.reason === 'nothing-new') === event.index <= (was?.snapshot?.index ?? 0),
        };
      }
      const isTransfer = event.type === 'transfer-refused';
      return {
        asked: isEqual(
          step.action,
          isTransfer
            ? { type: 'transfer', from: node, to: event.to }
            : { ...step.action, type: 'change-membership', from: node },
        ),
        unchanged: isTransfer
          ? is?.transfer === undefined || is.transfer === was?.transfer
          : was?.configuration === is?.configuration,
        reason: (event.reason === 'not-leader') === (was?.role !== 'leader'),
      };
    },
  },
  halt: {
    evidence: ['halted'],
    judge: ({ node, reason }, { step }) => ({ reason: step.after.nodes.get(node)?.halted === reason }),
    listDue: ({ steps }) =>
      steps.filter(({ before, after }) =>
        [...after.nodes.values()].some(
          ({ id, halted }) => halted !== undefined && before.nodes.get(id)?.halted === undefined,
        ),
      ),
  },
};

/** The voters are counted before the first action of the moment, and after this one. */
function measureHarm({ rules, steps }: Recording, step: Step, fromIndex: number): Harm | undefined {
  const { before, after } = step;
  const [led] = listLeaders(before);
  if (led === undefined) return undefined;
  const { id: leader, term, configuration } = led;
  if (!listRunning(after).some(({ host }) => host === led.host)) return { leader, term, reach: 'stopped' };
  const first = steps.find(
    ({ atUs, action, firstIndex, before: state }) =>
      atUs === step.atUs &&
      firstIndex >= fromIndex &&
      action !== undefined &&
      action.type !== 'request' &&
      !isSmallMove(action, { before: state }),
  );
  // The event of an action comes before the election that it starts.
  const termOf = (peer: NodeState): number =>
    (step.action?.type === 'time-out-now' && peer === after.nodes.get(peer.id)
      ? (before.nodes.get(peer.id) ?? peer)
      : peer
    ).term;
  const count = (state: State): Tallies =>
    countVoters(
      rules,
      configuration,
      listPeers(state, leader).filter((peer) => termOf(peer) <= term),
    );
  const had = count(first !== undefined && listLeaders(first.before)[0]?.id === leader ? first.before : before);
  const reach = count(after);
  return had.some((one, row) => one.count > (reach[row]?.count ?? 0)) ? { leader, term, reach } : undefined;
}
