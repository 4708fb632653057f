/** The title of a run without a name that the page shows beside its own cluster. */
export const UNNAMED = 'Another run';
/** The same for the run of a link. */
export const SHARED = 'Shared run';
/** The title of the run of a practice question. */
export const QUESTION_RUN = 'Practice question';

/** The name of a run with that title, if it has one. */
export function nameInTitle(title: string | undefined): string | undefined {
  return title === UNNAMED || title === SHARED ? undefined : title;
}
