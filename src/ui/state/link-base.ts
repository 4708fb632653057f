let invitation: string | undefined;

/** Call it with each status of a hosted cluster. A run beside that cluster has none, so the last one stays. */
export function noteInvitation(next: string | undefined): void {
  invitation = next ?? invitation;
}

/** The start of a link for other people. No other device reaches the host's own page, so a hosted page names the invitation's address. */
export function linkBase(): string {
  const { origin } = invitation === undefined ? location : new URL(invitation);
  return origin + location.pathname;
}
