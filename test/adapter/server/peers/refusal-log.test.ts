import { afterEach, expect, it, vi } from 'vitest';
import { RefusalLog } from '../../../../src/adapter/server/peers/refusal-log.ts';
import { silentLogger } from '../../../../src/adapter/server/system/logger.ts';

afterEach(() => void vi.useRealTimers());

it('A refusal log writes one line per second, whatever strangers send', () => {
  vi.useFakeTimers();
  const lines: string[] = [];
  const log = new RefusalLog({ ...silentLogger, warn: (_fields, message) => lines.push(message) });
  for (let version = 3; version < 400; version++) log.add(426, `Version ${version}.`);
  log.add(426, 'Version 399.');
  vi.advanceTimersByTime(2_500);
  log.add(426, 'Version 400.');
  log.close();
  expect(lines).toEqual([
    'Refused a peer connection: Version 3.',
    'Refused more peer connections: Version 4. Version 5. Version 6. And 393 other reasons.',
    'Refused a peer connection: Version 400.',
  ]);
});

it('A refusal log reports a node of another cluster as an error', () => {
  const errors: string[] = [];
  const log = new RefusalLog({ ...silentLogger, error: (_fields, message) => errors.push(message) });
  log.add(403, 'Another cluster.');
  log.close();
  expect(errors).toEqual(['Refused a peer connection: Another cluster.']);
});
