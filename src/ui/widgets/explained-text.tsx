import { type ReactNode, type SyntheticEvent, useId, useLayoutEffect, useRef, useState } from 'react';
import { createPortal } from 'react-dom';
import { Translatable } from './translatable.tsx';

/**
 * A text whose sections link to the paper, and whose terms are explained on hover and focus. `**word**` is bold. It can be inside a
 * `Translatable`, because a term's tip is drawn elsewhere.
 */
export function ExplainedText({ text }: { readonly text: string }) {
  const parts = explainText(text);
  return parts.map((part, position) => {
    // The parts have no other identity than their place.
    const key = `${position} ${part.text}`;
    if (part.isIntroduced === true) return <strong key={key}>{part.text}</strong>;
    if (part.address !== undefined) return <SectionLink key={key} {...part} />;
    const [before, after] = [parts[position - 1], parts[position + 1]];
    if (part.term === undefined) {
      const rest = before?.term === undefined ? part.text : part.text.replace(CLOSING, '');
      return after?.term === undefined ? rest : rest.replace(OPENING, '');
    }
    // A browser may break the line on both sides of a button, so the punctuation there is kept with it.
    return (
      <span key={key} className="unbroken">
        {OPENING.exec(before?.text ?? '')?.[0]}
        <Term text={part.text} term={part.term} />
        {CLOSING.exec(after?.text ?? '')?.[0]}
      </span>
    );
  });
}

const OPENING = /[(“]+$/;
const CLOSING = /^(?:['’]s?)?[.,;:!?)”]*/;

/** A word with its explanation on hover and focus. */
function Term({ text, term: { name, meaning } }: { readonly text: string; readonly term: GlossaryTerm }) {
  const content = (
    <>
      <Translatable as="strong">{name}</Translatable> <Translatable>{meaning}</Translatable>
    </>
  );
  const [tip, setTip] = useState<TipContent>();
  const explanation = useId();
  const show = ({ currentTarget }: SyntheticEvent): void =>
    setTip({ anchor: currentTarget.getBoundingClientRect(), content });
  const hide = (): void => setTip(undefined);
  return (
    <>
      <button
        type="button"
        className="glossary-term"
        aria-describedby={tip && explanation}
        // A text that appears under a resting pointer must not cover others with its explanation.
        onPointerMove={tip === undefined ? show : undefined}
        onPointerLeave={hide}
        onFocus={show}
        onBlur={hide}
        onClick={show}
      >
        {text}
      </button>
      <Tip id={explanation} tip={tip} />
    </>
  );
}

/** Links without explained terms, for places that are too small for those. */
export function SectionLinks({ text }: { readonly text: string }) {
  return explainText(text).map((part) =>
    part.address === undefined ? part.text : <SectionLink key={part.text} {...part} isPointerOnly />,
  );
}

function SectionLink({ text, address, isPointerOnly }: TextPart & { readonly isPointerOnly?: boolean }) {
  return (
    <a
      className="section-link"
      href={address}
      target="_blank"
      rel="noreferrer"
      title="Open this section"
      tabIndex={isPointerOnly === true ? -1 : undefined}
    >
      {text}
    </a>
  );
}

interface GlossaryTerm {
  readonly name: string;
  /** The forms of the word in texts, as part of a regular expression. */
  readonly forms: string;
  /** One or two short sentences, with the section of the paper or the thesis. */
  readonly meaning: string;
}

export const glossary: readonly GlossaryTerm[] = [
  {
    name: 'Term',
    forms: 'terms?',
    meaning: 'A period with at most one leader. Each election starts a new term. Each term has a colour (§5.1).',
  },
  { name: 'Leader', forms: 'leaders?', meaning: 'The node that takes all writes and sends them to the others (§5).' },
  { name: 'Follower', forms: 'followers?', meaning: 'A node that copies the log of the leader (§5.1).' },
  { name: 'Candidate', forms: 'candidates?', meaning: 'A node that asks for votes to become the leader (§5.2).' },
  {
    name: 'Election',
    forms: 'elections?|electing|elected',
    meaning:
      'A node whose election timer runs out asks the voters for their votes. A majority makes it the leader (§5.2).',
  },
  {
    name: 'Election timer',
    forms: 'election (?:timers?|timeouts?)',
    meaning: 'Runs out if a node hears from no leader for too long. The node then starts an election (§5.2).',
  },
  {
    name: 'Majority',
    forms: 'majority|majorities',
    meaning: 'More than half: 2 of 3, or 3 of 5. Any two majorities overlap (§5.2).',
  },
  {
    name: 'Quorum',
    forms: 'quorums?',
    meaning: 'More than half of the voters. Elections and commits need one, and any two of them share a node (§5.2).',
  },
  { name: 'Voter', forms: 'voters?', meaning: 'A member whose vote and log count for a majority (thesis §4.1).' },
  { name: 'Learner', forms: 'learners?', meaning: 'A member that receives the log and has no vote (thesis §4.2.1).' },
  {
    name: 'Log',
    forms: 'logs?',
    meaning: 'The list of entries that all nodes copy. Each entry has an index and the term of its leader (§5.3).',
  },
  {
    name: 'Commit',
    forms: 'commits?|committed',
    meaning:
      'A leader commits an entry of its term, and all before it, when a majority has it on disk. They are never undone (§5.3, §5.4).',
  },
  {
    name: 'Apply',
    forms: 'appl(?:y|ies|ied)(?! to)',
    meaning: 'A node applies a committed entry: it changes its keys and values as the entry says (§5.3).',
  },
  {
    name: 'Heartbeat',
    forms: 'heartbeats?',
    meaning: 'A message without entries. It tells the followers that the leader still works (§5.2).',
  },
  {
    name: 'Lease',
    forms: 'leases?',
    meaning:
      'A time in which no other leader can commit, so that the leader can answer reads alone (our variant of thesis §6.4.1).',
  },
  {
    name: 'Pre-vote',
    forms: 'pre-votes?',
    meaning: 'A node first asks whether a majority would vote for it, and raises its term only then (thesis §9.6).',
  },
  { name: 'Snapshot', forms: 'snapshots?', meaning: 'The stored state that replaces the log up to an index (§7).' },
  {
    name: 'Joint configuration',
    forms: 'joint configurations?|joint',
    meaning: 'While several voters change at once, both the old and the new voters need a majority (§6).',
  },
  {
    name: 'No-op',
    forms: 'no-ops?',
    meaning: 'An entry without a command. A new leader appends it to commit the entries of earlier terms (§5.4.2, §8).',
  },
];

const PAPER = 'https://raft.github.io/raft.pdf';
const THESIS = 'https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf';
const ERRATA = 'https://github.com/ongardie/dissertation#updates-and-errata';

/** The pages of the paper's sections and figures. */
const pages: Readonly<Record<string, number>> = {
  '§5': 3,
  '§5.1': 5,
  '§5.2': 5,
  '§5.3': 6,
  '§5.4': 8,
  '§5.4.1': 8,
  '§5.4.2': 8,
  '§5.4.3': 9,
  '§5.5': 10,
  '§5.6': 10,
  '§6': 10,
  '§7': 11,
  '§8': 13,
  '§9.3': 15,
  'Figure 2': 4,
  'Figure 3': 5,
  'Figure 8': 8,
  'Figure 13': 12,
};

/** The address of a section: `§5.2` or `Figure 2` of the paper, or `thesis §4.2.1`. A reference is to the thesis only if it says so. */
export function sectionAddress(reference: string): string {
  const [, thesis, errata, number] = /^(thesis )?(?:(errata)|§([\d.]+))?/i.exec(reference) ?? [];
  if (thesis === undefined) return pages[reference] === undefined ? PAPER : `${PAPER}#page=${pages[reference]}`;
  if (number === undefined) return errata === undefined ? THESIS : ERRATA;
  return `${THESIS}#nameddest=${number.split('.').length > 2 ? 'subsection' : 'section'}.${number}`;
}

interface TextPart {
  readonly text: string;
  /** The address, if the part names a section. */
  readonly address?: string;
  readonly term?: GlossaryTerm;
  /** The text itself explains this word, and marks it as `**word**`. */
  readonly isIntroduced?: boolean;
}

// The longest forms first, so that an election timer is not taken for an election.
const byLength = glossary.toSorted((one, other) => other.forms.length - one.forms.length);
const reference = '(?:thesis )?(?:§|Figure )\\d+(?:\\.\\d+)*|thesis errata';
const introduction = '\\*\\*([^*\\s][^*]*)\\*\\*';
const pattern = new RegExp(
  `${introduction}|(${reference})|${byLength.map(({ forms }) => `\\b(${forms})\\b`).join('|')}`,
  'gi',
);

/** Finds the introduced words, the sections and the terms of the glossary in a text. Each term counts once. */
export function explainText(text: string): readonly TextPart[] {
  const parts: TextPart[] = [];
  const seen = new Set<GlossaryTerm>();
  let end = 0;
  let isInThesis = false;
  for (const match of text.matchAll(pattern)) {
    const [found, introduced, section, ...terms] = match;
    // A group that did not match is undefined, whatever its type says.
    const term = byLength[terms.findIndex(Boolean)];
    if ((introduced ?? section) === undefined && (term === undefined || seen.has(term))) continue;
    if (term !== undefined) seen.add(term);
    // In `thesis §3.10, §6.4.1`, the thesis is named for both.
    const continuesThesis: boolean =
      isInThesis && text.slice(end, match.index) === ', ' && found.startsWith('§') && !(found in pages);
    const named: string = continuesThesis ? `thesis ${found}` : found;
    isInThesis = /^thesis/i.test(named);
    if (match.index > end) parts.push({ text: text.slice(end, match.index) });
    if (introduced !== undefined) parts.push({ text: introduced, isIntroduced: true });
    else if (section !== undefined) parts.push({ text: found, address: sectionAddress(named) });
    else parts.push({ text: found, ...(term && { term }) });
    end = match.index + found.length;
  }
  return end < text.length ? [...parts, { text: text.slice(end) }] : parts;
}

export interface TipContent {
  readonly anchor: { readonly left: number; readonly top: number; readonly bottom: number; readonly width: number };
  readonly content: ReactNode;
  readonly prefersBelow?: boolean;
}

const GAP_PX = 6;

/** A tooltip above or below its anchor, within the window. */
export function Tip({ id, tip }: { readonly id?: string; readonly tip: TipContent | undefined }) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = box.current;
    if (element === null || tip === undefined) return;
    const { width, height } = element.getBoundingClientRect();
    const { anchor } = tip;
    const left = anchor.left + anchor.width / 2 - width / 2;
    const above = anchor.top - height - GAP_PX;
    element.style.left = `${Math.max(GAP_PX, Math.min(left, globalThis.innerWidth - width - GAP_PX))}px`;
    const [below, lowest] = [anchor.bottom + GAP_PX, globalThis.innerHeight - height - GAP_PX];
    const isBelow = above < GAP_PX || (tip.prefersBelow === true && below <= lowest);
    element.style.top = `${isBelow ? Math.min(below, lowest) : above}px`;
  }, [tip]);
  if (tip === undefined) return null;
  return createPortal(
    <div ref={box} id={id} className="panel-tip" role="tooltip">
      {tip.content}
    </div>,
    document.body,
  );
}
