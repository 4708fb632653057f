// The parts of a hosted cluster load together, so that none is missing when the machine that served the page is gone.
import './hosted.css';

export { HostedCard } from './hosted-card.tsx';
export { HostedTools } from './hosted-tools.tsx';
export { InvitePanel } from './invite-panel.tsx';
export { JoinDialog } from './join-dialog.tsx';
export { NodeTabs } from './node-tabs.tsx';
