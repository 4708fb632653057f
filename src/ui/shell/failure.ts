import { errorMessage } from '../../base/errors.ts';

/** Replaces the page with a sentence about an error that it cannot recover from. It uses neither React nor the style sheets. */
export function showFailure(error: unknown): void {
  reportError(error);
  const sentence = document.createElement('p');
  // index.html has the style.
  sentence.className = 'start-message';
  sentence.role = 'alert';
  sentence.textContent = `Whitewater stopped because of an error (${errorMessage(error)}): reload the page, or try a newer browser.`;
  document.body.replaceChildren(sentence);
}
