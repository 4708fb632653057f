// The start of a real cluster's timeline is a text of RFC 3339. It keeps the offset of the page that recorded it, so that a report names
// the time on that room's clock, wherever the file is opened.

export const START_DATE_PATTERN = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|([+-])(\d\d):(\d\d))$/;

const MINUTE_MS = 60_000;

/** `2027-01-08T09:30:00.000+01:00`, in the time zone of this machine. `startUs` is in microseconds since 1970. */
export function formatStartDate(startUs: number): string {
  const start = new Date(startUs / 1_000);
  const aheadMs = -start.getTimezoneOffset() * MINUTE_MS;
  const offset = (aheadMs < 0 ? '-' : '+') + new Date(Math.abs(aheadMs)).toISOString().slice(11, 16);
  return new Date(start.getTime() + aheadMs).toISOString().replace('Z', offset);
}

/** `2027-01-08 09:30:00 UTC+01:00`, for a moment of the timeline. Undefined if that is no date. */
export function nameDate(startedAt: string, atUs: number): string | undefined {
  const [, sign = '+', hours = '00', minutes = '00'] = START_DATE_PATTERN.exec(startedAt) ?? [];
  const aheadMs = Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * MINUTE_MS;
  const local = new Date(Date.parse(startedAt) + aheadMs + atUs / 1_000);
  if (Number.isNaN(local.getTime())) return undefined;
  return `${local.toISOString().replace('T', ' ').slice(0, -5)} UTC${aheadMs === 0 ? '' : `${sign}${hours}:${minutes}`}`;
}
