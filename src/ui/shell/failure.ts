import { errorMessage } from '../../core/base/errors.ts';

/** Replaces the page with a sentence about an error that it cannot recover from. It uses neither React nor the style sheets. */
export function showFailure(error: unknown): void {
  reportError(error);
  showSentence(
    `Whitewater stopped because of an error (${errorMessage(error)}): reload the page, or try a newer browser.`,
  );
}

/** Replaces the page with one sentence. */
export function showSentence(text: string): void {
  const sentence = document.createElement('p');
  // index.html has the style.
  sentence.className = 'start-message translate';
  sentence.role = 'alert';
  sentence.textContent = text;
  document.body.replaceChildren(sentence);
}
