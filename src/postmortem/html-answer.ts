import { escapeHtml } from '../base/html.ts';
import type { AnswerSection, Statement } from './answer-layout.ts';

/** Uses the colours of the report. */
export const answerStyle = `
.diagnosis { margin: 24px 0; overflow-wrap: anywhere; }
.diagnosis p { margin: 0 0 8px; }
.diagnosis h2 { margin: 0 0 8px; font-size: 26px; line-height: 1.25; letter-spacing: -0.02em; }
.health { color: var(--quiet); font-weight: 600; }
.health.down, .fatal dt { color: var(--broken); }
.diagnosis dl > div { display: grid; grid-template-columns: 11em minmax(0, 1fr); gap: 4px 16px; padding: 12px 0 4px; }
.diagnosis dt { color: var(--quiet); font-weight: 600; }
.diagnosis dd { margin: 0; color: var(--ink); }
.diagnosis dl > .next { margin: 4px -12px; padding-inline: 12px; border-radius: 8px; background: var(--accent-wash); }
.next p:first-child { font-weight: 600; }
.basis { padding: 1px 8px; border: 1px dashed; border-radius: 12px; color: var(--quiet); font-size: 12px; font-weight: 600; white-space: nowrap; }
.basis.seen { border: 1px solid transparent; background: var(--quiet); color: var(--paper); }
.quotes { margin: 0 0 8px; padding: 4px 12px; border-radius: 8px; background: var(--wash); color: var(--quiet); list-style: none; }
.quotes li { display: grid; grid-template-columns: 9em minmax(0, 1fr); gap: 0 12px; margin: 6px 0; font-size: 13px; }
.quotes small { display: block; font-size: inherit; }
.next code { display: inline-block; font-size: 13px; }
.quotes samp, .next code { font-family: ui-monospace, monospace; }
.quotes b { color: var(--ink); }
@media (max-width: 640px) { .diagnosis dl > div, .quotes li { grid-template-columns: minmax(0, 1fr); } }
`;

/** Writes a part of the answer for the HTML report. */
export function sectionHtml({ head, rows }: AnswerSection): string {
  const top =
    head === undefined
      ? []
      : [
          `<p class="health ${head.health}">${escapeHtml(head.label)}${basisHtml(head.basis)}</p>`,
          `<h2>${escapeHtml(head.headline)}</h2>`,
          ...(head.rest === '' ? [] : [`<p>${escapeHtml(head.rest)}</p>`]),
        ];
  const items = rows.map(
    ({ kind, label, statements }) =>
      `<div class="${kind}"><dt>${label}</dt><dd>${statements.map(statementHtml).join('')}</dd></div>`,
  );
  return ['<section class="diagnosis">', ...top, '<dl>', ...items, '</dl>', '</section>'].join('\n');
}

const basisHtml = (basis: Statement['basis']): string =>
  basis === undefined ? '' : ` <span class="basis ${basis}">${basis}</span>`;

function statementHtml({ text, command, basis, lines = [] }: Statement): string {
  if (command !== undefined) return `<p>${command.map((word) => `<code>${escapeHtml(word)}</code>`).join(' ')}</p>`;
  const quotes = lines.map(({ place, parts: [before, message, after], repeats }) => {
    const where = `${escapeHtml(place)}${repeats === undefined ? '' : ` <small>${repeats}</small>`}`;
    return `<li><span>${where}</span><samp>${escapeHtml(before)}<b>${escapeHtml(message)}</b>${escapeHtml(after)}</samp></li>`;
  });
  const sentence = text === undefined ? '' : `<p>${basisHtml(basis)} ${escapeHtml(text)}</p>`;
  return quotes.length === 0 ? sentence : `${sentence}<ul class="quotes">${quotes.join('\n')}</ul>`;
}
