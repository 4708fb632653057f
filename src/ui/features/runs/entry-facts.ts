import { pluralize } from '../../../core/base/text.ts';
import type { ListedRecording } from '../../../play/control/remote/recording/recording-list.ts';

// The date is part of an English sentence.
const dateFormat = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
const dayFormat = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium' });
const timeFormat = new Intl.DateTimeFormat('en-GB', { timeStyle: 'short' });

export function shownDate(ms: number): string {
  const date = new Date(ms);
  return date.toDateString() === new Date().toDateString()
    ? `today ${timeFormat.format(date)}`
    : dateFormat.format(date);
}

export function shownSize(bytes: number): string {
  return bytes < 1_000_000 ? `${Math.ceil(bytes / 1_000)} kB` : `${(bytes / 1_000_000).toFixed(1)} MB`;
}

/** The name stays true on later days, because exports and the header show it too. */
export function nameRecording({ startMs }: ListedRecording): string {
  return `Recording of ${dateFormat.format(startMs)}`;
}

export function describeRecording({ lengthUs, nodeCount, sizeBytes, expiryMs, mayStay }: ListedRecording): string {
  const expiry = expiryMs === undefined ? 'kept until you delete it' : `expires on ${dayFormat.format(expiryMs)}`;
  return [
    `${shownLength(lengthUs)} long`,
    nodeCount !== undefined && pluralize(nodeCount, 'node'),
    sizeBytes !== undefined && shownSize(sizeBytes),
    mayStay ? `${expiry} unless it has a write or a fault` : expiry,
  ]
    .filter((fact) => fact !== false)
    .join(' · ');
}

function shownLength(lengthUs: number): string {
  const seconds = Math.max(1, Math.round(lengthUs / 1_000_000));
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
