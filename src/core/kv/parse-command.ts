import { isCount, isRecord } from '../base/guards.ts';
import { fits } from '../base/utf8.ts';
import type { KvCommand, OpenSession, Operation } from './command.ts';
import { MAX_CLIENT_BYTES } from './limits.ts';

/** Returns the value itself if it is a command, without a check of its sizes. It never throws. */
export function parseCommand(value: unknown): KvCommand | undefined {
  return isCommand(value) ? value : undefined;
}

/** Returns the value itself if it opens a session. It never throws. */
export function parseOpenSession(value: unknown): OpenSession | undefined {
  return isOpenSession(value) ? value : undefined;
}

function isOpenSession(value: unknown): value is OpenSession {
  if (!isRecord(value) || value['type'] !== 'open-session') return false;
  return isClientName(value['client']) && isOptionalTime(value['atUs']);
}

function isCommand(value: unknown): value is KvCommand {
  if (!isRecord(value)) return false;
  const { client, sequence, firstUnanswered, operation, session, atUs } = value;
  if (!isClientName(client) || !isOptionalTime(atUs) || !(session === undefined || isSequence(session))) return false;
  return isSequence(sequence) && isSequence(firstUnanswered) && firstUnanswered <= sequence && isOperation(operation);
}

function isOperation(value: unknown): value is Operation {
  if (!isRecord(value) || typeof value['key'] !== 'string') return false;
  switch (value['type']) {
    case 'get':
    case 'delete':
      return true;
    case 'set':
    case 'append':
      return typeof value['value'] === 'string';
    case 'compare-and-set':
      return (
        typeof value['value'] === 'string' && (value['expected'] === undefined || typeof value['expected'] === 'string')
      );
    default:
      return false;
  }
}

function isClientName(value: unknown): value is string {
  return typeof value === 'string' && value !== '' && fits(value, MAX_CLIENT_BYTES);
}

function isOptionalTime(value: unknown): boolean {
  return value === undefined || isCount(value);
}

function isSequence(value: unknown): value is number {
  return isCount(value) && value >= 1;
}
