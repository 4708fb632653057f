import { escapeHtml } from '../../core/base/html.ts';
import type { AnswerSection, Statement } from './answer-layout.ts';
import type { ShownStep, StepPart } from './step-layout.ts';

/** Uses the colours of the report. */
export const answerStyle = `
.diagnosis { margin: 24px 0; overflow-wrap: anywhere; }
.diagnosis p { margin: 0 0 8px; }
.diagnosis h2 { margin: 0 0 8px; font-size: 26px; line-height: 1.25; letter-spacing: -0.02em; }
.health { color: var(--quiet); font-weight: 600; }
.health.down, .fatal dt, .destroys .risk { color: var(--broken); }
.health.degraded, .changes .risk { color: var(--caution); }
.health.healthy { color: var(--healthy); }
.diagnosis dl > div { display: grid; grid-template-columns: 11em minmax(0, 1fr); gap: 4px 16px; padding: 12px 0 4px; }
.diagnosis dt { color: var(--quiet); font-weight: 600; }
.diagnosis dd { margin: 0; color: var(--ink); }
.diagnosis dl > .next { margin: 4px -12px; padding-inline: 12px; border-radius: 8px; background: var(--accent-wash); }
.later ol { margin: 0; padding-left: 24px; }
.later li { margin-bottom: 16px; }
.step.destroys { margin-bottom: 8px; padding: 12px 12px 4px; border: 1px solid var(--broken); border-radius: 8px; }
.risk { padding: 1px 8px; border: 1px solid; border-radius: 12px; font-size: 12px; font-weight: 600; white-space: nowrap; }
.basis { padding: 1px 8px; border: 1px dashed; border-radius: 12px; color: var(--quiet); font-size: 12px; font-weight: 600; white-space: nowrap; }
.basis.seen { border: 1px solid transparent; background: var(--quiet); color: var(--paper); }
.quotes { margin: 0 0 8px; padding: 4px 12px; border-radius: 8px; background: var(--wash); color: var(--quiet); list-style: none; }
.quotes li { display: grid; grid-template-columns: 9em minmax(0, 1fr); gap: 0 12px; margin: 6px 0; font-size: 13px; }
.quotes small { display: block; font-size: inherit; }
.step code { display: block; margin-bottom: 8px; padding: 6px 12px; border: 1px solid var(--line); border-radius: 8px; background: var(--paper); font-size: 13px; -webkit-user-select: all; user-select: all; }
.step code span { display: inline-block; }
.quotes samp, .step code { font-family: ui-monospace, monospace; }
.quotes b { color: var(--ink); }
@media (max-width: 640px) { .diagnosis dl > div, .quotes li { grid-template-columns: minmax(0, 1fr); } }
`;

/** Writes a part of the answer for the HTML report. */
export function sectionHtml({ head, rows }: AnswerSection): string {
  const top =
    head === undefined
      ? []
      : [
          `<p class="health ${head.health}">${head.healthLabel} · ${escapeHtml(head.label)}${basisHtml(head.basis)}</p>`,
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

function stepHtml({ risk, riskLabel, text, parts }: ShownStep): string {
  return `<div class="step ${risk}"><p><span class="risk">${riskLabel}</span> ${escapeHtml(text)}</p>${parts.map(partHtml).join('')}</div>`;
}

function partHtml({ label, text = '', commands = [], manual }: StepPart): string {
  return [
    label === undefined ? '' : `<p><b>${label}:</b> ${escapeHtml(text)}</p>`,
    ...commands.map((command) => `<code>${escapeHtml(command).replaceAll(/\S+/g, '<span>$&</span>')}</code>`),
    manual === undefined
      ? ''
      : `<p>Manual: <a href="${escapeHtml(manual)}" rel="noreferrer">${escapeHtml(manual)}</a></p>`,
  ].join('');
}

function statementHtml({ text, step, laterSteps, basis, lines = [] }: Statement): string {
  if (step !== undefined) return stepHtml(step);
  if (laterSteps !== undefined) {
    return `<ol>${laterSteps.map((later) => `<li value="${later.number}">${stepHtml(later)}</li>`).join('\n')}</ol>`;
  }
  const quotes = lines.map(({ place, parts: [before, message, after], repeats }) => {
    const where = `${escapeHtml(place)}${repeats === undefined ? '' : ` <small>${repeats}</small>`}`;
    return `<li><span>${where}</span><samp>${escapeHtml(before)}<b>${escapeHtml(message)}</b>${escapeHtml(after)}</samp></li>`;
  });
  const sentence = text === undefined ? '' : `<p>${basisHtml(basis)} ${escapeHtml(text)}</p>`;
  return quotes.length === 0 ? sentence : `${sentence}<ul class="quotes">${quotes.join('\n')}</ul>`;
}
