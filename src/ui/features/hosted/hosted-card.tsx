import { TriangleAlert, Wifi, WifiOff } from 'lucide-react';
import { useStore } from 'zustand';
import type { HostedStatus } from '../../../play/control/hosted-cluster.ts';
import { addHostAdvice } from '../../../play/control/remote/host-advice.ts';
import { accountOf } from '../../../play/cluster-state/account.ts';
import {
  describeReturns,
  findMissingMajority,
  isReconnecting,
  listAbsences,
  namesIn,
} from '../../../play/narration/names/devices.ts';
import { contextOf } from '../../../play/narration/narrated.ts';
import { useThrottledSelector } from '../../state/hooks.ts';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { AttendanceCard } from './attendance-card.tsx';
import { FullCard } from './full-card.tsx';
import { hostedScreen } from '../../state/hosted-screen.ts';
import { useHosted } from './use-hosted.ts';
import { HAS_ENDED, remedyWords } from './hosted-words.ts';
import { OwnNode } from './own-node.tsx';
import { StartOverButton } from './start-over-button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

/** The trouble of a hosted cluster, and the node of this tab. */
export function HostedCard({ showsNode }: { readonly showsNode: boolean }) {
  const hosted = useHosted();
  const { isInviting } = useStore(hostedScreen);
  if (hosted === undefined) return null;
  return (
    <>
      <Trouble hosted={hosted} />
      {hosted.isHost && !isInviting && <AttendanceCard hosted={hosted} />}
      {hosted.isHost && !isInviting && <FullCard hosted={hosted} />}
      {showsNode && <OwnNode hosted={hosted} />}
    </>
  );
}

const INTERVAL_MS = 500;

/** Says which devices must return. A partition needs no card, because the stage offers to heal it. */
export function Trouble({ hosted }: { readonly hosted: HostedStatus }) {
  const { isStartingOver } = useStore(hostedScreen);
  const playground = useThrottledSelector((now) => now, INTERVAL_MS);
  if (isStartingOver) return <GuideCard icon={TriangleAlert} title="The new cluster starts…" role="status" />;
  if (hosted.hasEnded) {
    return (
      <GuideCard className="hosted-trouble" icon={TriangleAlert} title="This cluster has ended" role="status">
        <Translatable as="p">{addHostAdvice(HAS_ENDED, location.host)}</Translatable>
      </GuideCard>
    );
  }
  const { view } = playground.liveTimeline;
  const present = { ...playground, view, shownUs: playground.clock.nowUs };
  const { problem } = accountOf(contextOf(present));
  if (problem?.type === 'offline' && hosted.hasOtherVersion === true) {
    return (
      <GuideCard className="hosted-trouble" icon={TriangleAlert} title="This page is of another version" role="status">
        <Translatable as="p">The cluster runs another version of Whitewater. Reload this page.</Translatable>
      </GuideCard>
    );
  }
  if (isReconnecting(present, problem)) return <GuideCard icon={Wifi} title="Reconnecting…" role="status" />;
  if (problem?.type === 'offline') {
    return (
      <GuideCard
        className="hosted-trouble"
        icon={WifiOff}
        title="This device may be offline"
        data-majority="offline"
        role="status"
      >
        <Translatable as="p">
          It reaches no machine of the cluster. Check its network. The page reconnects by itself.
        </Translatable>
      </GuideCard>
    );
  }
  const loss = findMissingMajority(problem);
  if (loss === undefined) return null;
  const name = namesIn(hosted);
  const isKnown = problem?.type === 'no-quorum';
  return (
    <GuideCard
      className="hosted-trouble"
      icon={TriangleAlert}
      title={`${isKnown ? 'No majority.' : 'Majority unknown. If writes fail,'} ${describeReturns(loss, name)}`}
      aria-label={isKnown ? 'No majority' : 'Majority unknown'}
      data-majority={isKnown ? 'none' : 'unknown'}
      tools={hosted.isHost && <StartOverButton />}
    >
      <ul>
        {listAbsences(hosted, loss).map(({ id, remedy }) => (
          <li key={id}>
            <b>{name(id)}:</b> <Translatable>{remedyWords[remedy]}</Translatable>
          </li>
        ))}
      </ul>
    </GuideCard>
  );
}
