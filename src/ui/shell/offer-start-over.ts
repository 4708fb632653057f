import { errorMessage } from '../../core/base/errors.ts';
import { isHostsBrowser, startOverAlone } from '../../play/control/remote/hosted-page.ts';

let shownOffer: HTMLElement | undefined;
let isAsking = false;

/** Adds _Start over_ to a page of the host after a failure, which a guest's events may have caused. It does not use React. */
export async function offerStartOver(): Promise<void> {
  // Many parts can fail at once, and each question needs a connection.
  if (isAsking || shownOffer?.isConnected === true) return;
  isAsking = true;
  const isHost = await isHostsBrowser();
  isAsking = false;
  if (!isHost) return;
  const button = createButton('Start over');
  const close = createButton('Not now');
  const offer = Object.assign(document.createElement('p'), { role: 'status' });
  // Without the root, the page shows only a sentence.
  const isAbovePage = document.querySelector('#root') !== null;
  offer.className = isAbovePage ? 'start-over-offer' : 'start-message';
  offer.style.marginTop = '1em';
  const buttons = isAbovePage ? [button, ' ', close] : [button];
  offer.append(createSentence('If the cluster’s page keeps failing, start a new cluster. '), ...buttons);
  close.addEventListener('click', () => offer.remove());
  button.addEventListener('click', () => {
    offer.replaceChildren(createSentence('The new cluster starts…'));
    startOverAlone().then(
      () => location.replace(location.pathname),
      (error: unknown) => offer.replaceChildren(createSentence(`${errorMessage(error)} `), ...buttons),
    );
  });
  document.body.append(offer);
  shownOffer = offer;
}

function createButton(textContent: string): HTMLElement {
  return Object.assign(document.createElement('button'), { className: 'button', textContent });
}

function createSentence(textContent: string): HTMLElement {
  return Object.assign(document.createElement('span'), { className: 'translate', textContent });
}
