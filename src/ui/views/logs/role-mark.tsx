import { CircleDashed, Crown, type LucideIcon, Pause, PowerOff } from 'lucide-react';
import { memo } from 'react';
import type { Role } from '../../../raft/types.ts';

type Status = 'up' | 'paused' | 'down';

interface RoleMarkProps {
  readonly role: Role;
  readonly status: Status;
  /** The hue of the node's term. */
  readonly color: string;
}

/** A crown for a leader, a dashed circle for a candidate, and grey marks for nodes that do not run. A follower has none. */
export const RoleMark = memo(function RoleMark({ role, status, color }: RoleMarkProps) {
  const Icon = iconOf(role, status);
  const style = { color: status === 'up' ? color : 'var(--ink-soft)' };
  return Icon && <Icon className="role-mark" size={16} style={style} aria-hidden="true" />;
});

function iconOf(role: Role, status: Status): LucideIcon | undefined {
  if (status !== 'up') return status === 'down' ? PowerOff : Pause;
  if (role === 'leader') return Crown;
  return role.endsWith('candidate') ? CircleDashed : undefined;
}

export function roleWord(role: Role, status: Status): string {
  if (status === 'down') return 'down';
  return status === 'paused' ? `${role}, paused` : role;
}
