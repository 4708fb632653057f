// @vitest-environment happy-dom
import { beforeEach, expect, test, vi } from 'vitest';
import { showSentence } from '../../../src/ui/shell/failure.ts';
import { offerStartOver } from '../../../src/ui/shell/offer-start-over.ts';

const host = vi.hoisted(() => ({ isHostsBrowser: vi.fn<() => Promise<boolean>>() }));
vi.mock('../../../src/play/control/remote/hosted-page.ts', () => host);

const labels = (): readonly string[] => [...document.querySelectorAll('button')].map((one) => one.textContent);

beforeEach(() => {
  document.body.innerHTML = '<div id="root"><button>Try again</button></div>';
  host.isHostsBrowser.mockReset().mockResolvedValue(true);
});

test('the host gets one offer for many failed parts, and can close it', async () => {
  await Promise.all([offerStartOver(), offerStartOver()]);
  await offerStartOver();
  expect(labels()).toEqual(['Try again', 'Start over', 'Not now']);
  expect(host.isHostsBrowser).toHaveBeenCalledTimes(1);
  document.querySelectorAll('button')[2]?.click();
  expect(labels()).toEqual(['Try again']);
});

test('the offer returns if the whole page fails later', async () => {
  await offerStartOver();
  showSentence('Whitewater stopped.');
  await offerStartOver();
  expect(labels()).toEqual(['Start over']);
});

test('a guest gets no offer', async () => {
  host.isHostsBrowser.mockResolvedValue(false);
  await offerStartOver();
  expect(labels()).toEqual(['Try again']);
});
