import { CircleDashed, Crown, type LucideIcon, Pause, PowerOff, WifiOff } from 'lucide-react';
import { memo } from 'react';
import type { Role } from '../../../core/raft/types.ts';

type Status = 'up' | 'paused' | 'down' | 'unreachable';

const icons: Readonly<Partial<Record<Role | Status, LucideIcon>>> = {
  leader: Crown,
  candidate: CircleDashed,
  'pre-candidate': CircleDashed,
  paused: Pause,
  down: PowerOff,
  unreachable: WifiOff,
};

interface RoleMarkProps {
  readonly role: Role;
  readonly status: Status;
  /** The hue of the node's term. */
  readonly color: string;
}

/** A crown for a leader, a dashed circle for a candidate, and grey marks for nodes that do not run. A follower has none. */
export const RoleMark = memo(function RoleMark({ role, status, color }: RoleMarkProps) {
  const Icon = icons[status === 'up' ? role : status];
  const style = { color: status === 'up' ? color : 'var(--ink-soft)' };
  return Icon && <Icon className="role-mark" size={16} style={style} aria-hidden="true" />;
});

export function roleWord(role: Role, status: Status): string {
  if (status === 'down') return 'down';
  return status === 'paused' ? `${role}, paused` : role;
}
