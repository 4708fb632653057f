import { memo } from 'react';
import { encode } from 'uqr';

/** The standard asks for a light border of this many modules. */
const QUIET_ZONE = 4;

/** It is dark on white in both themes, because some cameras read no inverted code. */
export const InvitationCode = memo(function InvitationCode({ invitation }: { readonly invitation: string }) {
  const { data, size } = encode(invitation, { ecc: 'M', border: QUIET_ZONE });
  const modules = data.flatMap((row, y) => row.flatMap((isDark, x) => (isDark ? [`M${x} ${y}h1v1h-1z`] : [])));
  return (
    <svg className="invitation-code" role="img" aria-label="QR code of the invitation" viewBox={`0 0 ${size} ${size}`}>
      <rect width={size} height={size} rx={1} fill="#fff" />
      <path d={modules.join('')} fill="#15212c" shapeRendering="crispEdges" />
    </svg>
  );
});
