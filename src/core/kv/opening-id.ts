/** The id of the request with which a clerk opens a session. Its reply has no other sign of what it answers. */
export function nameOpening(client: string, count: number): string {
  return `${client} session ${count}`;
}

export function isOpeningId(requestId: string): boolean {
  return / session \d+$/.test(requestId);
}
