const MINUTE_MS = 60_000;

/** `2027-01-08 09:30:00 UTC+01:00`, for a moment of a timeline, on the clock of the page that recorded it. Undefined if that is no date. */
export function nameDate(startedAt: string, atUs: number): string | undefined {
  const [, sign = '+', hours = '00', minutes = '00'] = /([+-])(\d\d):(\d\d)$/.exec(startedAt) ?? [];
  const aheadMs = Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * MINUTE_MS;
  // oxlint-disable-next-line no-restricted-globals -- It only calculates, and reads neither the clock nor the time zone.
  const local = new Date(Date.parse(startedAt) + aheadMs + atUs / 1_000);
  if (Number.isNaN(local.getTime())) return undefined;
  return `${local.toISOString().replace('T', ' ').slice(0, -5)} UTC${aheadMs === 0 ? '' : `${sign}${hours}:${minutes}`}`;
}
