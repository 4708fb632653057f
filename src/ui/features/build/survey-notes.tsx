import { Translatable } from '../../widgets/translatable.tsx';

/** The things that the exam has inferred about the program. */
export function SurveyNotes({ notes }: { readonly notes: readonly string[] }) {
  if (notes.length === 0) return null;
  return (
    <section className="survey-notes">
      <Translatable as="h3">How the exam reads your code</Translatable>
      {notes.map((note) => (
        <Translatable key={note} as="p" className="note">
          {note}
        </Translatable>
      ))}
    </section>
  );
}
