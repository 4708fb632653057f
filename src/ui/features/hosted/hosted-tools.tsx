import { QrCode, Snail } from 'lucide-react';
import { useStore } from 'zustand';
import { useActions } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { hostedScreen } from '../../state/hosted-screen.ts';
import { useHosted } from './use-hosted.ts';

/** The tools that only the stage of a hosted cluster has. */
export function HostedTools() {
  const { attempt, clusters } = useActions();
  const isSlowMotion = useHosted()?.isSlowMotion === true;
  const { isInviting } = useStore(hostedScreen);
  return (
    <div className="hosted-tools floating" role="group" aria-label="Tools of the real cluster">
      <Button
        look="quiet"
        icon={Snail}
        aria-label="Slow motion"
        aria-pressed={isSlowMotion}
        title="Lengthen the latency and the timeouts of all nodes, so that everyone can watch the messages"
        onClick={() => attempt(() => clusters.hosted().setSlowMotion(!isSlowMotion))}
      >
        <span>Slow motion</span>
      </Button>
      <Button
        look="quiet"
        icon={QrCode}
        className="invite-button"
        aria-label="Invite"
        aria-expanded={isInviting}
        title="Show the code with which others join"
        onClick={() => hostedScreen.setState({ isInviting: !isInviting })}
      >
        <span>Invite</span>
      </Button>
    </div>
  );
}
