import { Check, Copy, X } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { useStore } from 'zustand';
import type { HostedStatus } from '../../../play/control/hosted-cluster.ts';
import { presentConfiguration } from '../../../core/timeline/view/membership.ts';
import { copyField } from '../../state/copy-field.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';
import { Checkbox } from '../../widgets/checkbox.tsx';
import { countDevices } from '../../../play/narration/names/devices.ts';
import { AttendanceCard } from './attendance-card.tsx';
import { hostedScreen } from '../../state/hosted-screen.ts';
import { useHosted } from './use-hosted.ts';
import { countParticipants, explainNoJoins } from './hosted-words.ts';
import { InvitationCode } from './invitation-code.tsx';
import { StartOverButton } from './start-over-button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

/** Covers the side panel while it is open. It opens by itself, once, for a host that is alone. */
export function InvitePanel() {
  const hosted = useHosted();
  const { isInviting } = useStore(hostedScreen);
  const isAlone = hosted?.isHost === true && countDevices(hosted, Object.keys(hosted.devices)) === 1;
  const unusedInvitation = isAlone ? hosted.invitation : undefined;
  useEffect(() => {
    if (unusedInvitation === undefined || unusedInvitation === hostedScreen.getState().offered) return;
    hostedScreen.setState({ isInviting: true, offered: unusedInvitation });
  }, [unusedInvitation]);
  return isInviting && hosted !== undefined ? <OpenPanel hosted={hosted} /> : null;
}

function close(): void {
  hostedScreen.setState({ isInviting: false });
  document.querySelector<HTMLElement>('.invite-button')?.focus();
}

function OpenPanel({ hosted }: { readonly hosted: HostedStatus }) {
  const { attempt, clusters } = useActions();
  const { isStartingOver } = useStore(hostedScreen);
  const counts = usePlayground(({ liveTimeline: { view } }) =>
    countParticipants(hosted, presentConfiguration(view), (id) => view.world.machines[id]?.failure === undefined),
  );
  const hasTwoVoters = usePlayground(({ liveTimeline }) => presentConfiguration(liveTimeline.view).voters.length === 2);
  const { invitation, isHost, isClosed, hasEnded, attendance } = hosted;
  const isAnyoneMissing = attendance !== undefined && attendance.missing.length + attendance.absent.length > 0;
  const obstacle = isStartingOver ? 'The new cluster starts…' : explainNoJoins(hosted);
  return (
    <section className="invite-panel" aria-label="Join this cluster">
      <div className="invite-head">
        <h2>Join this cluster</h2>
        <IconButton icon={X} label="Close the invitation" onClick={close} />
      </div>
      {isHost && isAnyoneMissing && <AttendanceCard hosted={hosted} />}
      <p className={obstacle === undefined ? 'note' : 'hosted-warning'} role="status">
        <Translatable>{obstacle ?? 'With a phone or a browser on this network:'}</Translatable>
      </p>
      {!hasEnded && !isStartingOver && (
        <>
          <InvitationCode invitation={invitation} />
          <Translatable as="p" className="note">
            Or as a process on another machine:
          </Translatable>
          <JoinLine
            key={invitation}
            line={`${hosted.isNpmRun === true ? 'npm run' : 'whitewater'} join "${invitation}"`}
          />
          <Translatable as="p" className="note">
            Anyone with this code controls the cluster, and its traffic is not encrypted. Use it for experiments.
          </Translatable>
          {hasTwoVoters && (
            <Translatable as="p" className="hosted-warning">
              Two voters need both. With a third, one can fail.
            </Translatable>
          )}
        </>
      )}
      <div className="invite-foot">
        <p>{counts}</p>
        {isHost && (
          <Checkbox checked={isClosed} onChange={(isChecked) => attempt(() => clusters.hosted().setClosed(isChecked))}>
            Stop further joins
          </Checkbox>
        )}
        {(isHost || isStartingOver) && <StartOverButton />}
      </div>
    </section>
  );
}

function JoinLine({ line }: { readonly line: string }) {
  const { attempt } = useActions();
  const field = useRef<HTMLTextAreaElement>(null);
  const [isCopied, setCopied] = useState(false);
  return (
    <div className="join-line">
      <textarea ref={field} readOnly rows={2} aria-label="Command to join" spellCheck={false} value={line} />
      <IconButton
        icon={isCopied ? Check : Copy}
        label={isCopied ? 'Copied' : 'Copy the command'}
        onClick={() => attempt(() => copyField(field.current).then(() => setCopied(true)))}
        onPointerLeave={() => setCopied(false)}
      />
    </div>
  );
}
