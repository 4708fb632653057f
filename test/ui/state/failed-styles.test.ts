// @vitest-environment happy-dom
import { expect, onTestFinished, test, vi } from 'vitest';
import { listFailedStyles, watchStyleSheets } from '../../../src/play/control/failed-styles.ts';
import { loadChunk } from '../../../src/play/control/load-chunk.ts';

test('a chunk asks again for a failed style sheet, and waits a second at most', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  watchStyleSheets();
  // Without an address, happy-dom loads nothing by itself.
  const dead = Object.assign(document.createElement('link'), { rel: 'stylesheet' });
  const later = document.createElement('style');
  document.head.append(dead, later);
  dead.dispatchEvent(new Event('error'));

  const arrive = vi.fn<(part: string) => void>();
  void loadChunk(Promise.resolve('part')).then(arrive);
  await vi.advanceTimersByTimeAsync(999);
  expect(dead.isConnected).toBe(false);
  expect(arrive).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(arrive).toHaveBeenCalledWith('part');
  later.previousElementSibling?.dispatchEvent(new Event('load'));
  expect(listFailedStyles()).toEqual([]);
  document.head.replaceChildren();
});
