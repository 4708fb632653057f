import { errorMessage } from '../../core/base/errors.ts';
import { isHostsBrowser, startOverAlone } from '../../play/control/remote/hosted-page.ts';

/** Adds _Start over_ to a page of the host that shows only a failure, which a guest's events may have caused. It does not use React. */
export async function offerStartOver(): Promise<void> {
  if (!(await isHostsBrowser()) || document.querySelector('button') !== null) return;
  const button = Object.assign(document.createElement('button'), { className: 'button', textContent: 'Start over' });
  const offer = Object.assign(document.createElement('p'), { className: 'start-message', role: 'status' });
  offer.style.marginTop = '1em';
  offer.append('If the cluster’s page keeps failing, start a new cluster. ', button);
  button.addEventListener('click', () => {
    offer.replaceChildren('The new cluster starts…');
    startOverAlone().then(
      () => location.replace(location.pathname),
      (error: unknown) => offer.replaceChildren(`${errorMessage(error)} `, button),
    );
  });
  document.body.append(offer);
}
