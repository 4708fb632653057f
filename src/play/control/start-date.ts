// The start of a real cluster's timeline is a text of RFC 3339. It keeps the offset of the page that recorded it, so that a report names
// the time on that room's clock, wherever the file is opened.

const MINUTE_MS = 60_000;

/** `2027-01-08T09:30:00.000+01:00`, in the time zone of this machine. `startUs` is in microseconds since 1970. */
export function formatStartDate(startUs: number): string {
  const start = new Date(startUs / 1_000);
  const aheadMs = -start.getTimezoneOffset() * MINUTE_MS;
  const offset = (aheadMs < 0 ? '-' : '+') + new Date(Math.abs(aheadMs)).toISOString().slice(11, 16);
  return new Date(start.getTime() + aheadMs).toISOString().replace('Z', offset);
}
