import { tableStyle } from '../../core/timeline/export/html-style.ts';

/**
 * The style of the tables of events, and on top of it that of the summary, the diagram and the episodes. Late episodes are laid out
 * only when they come into view, because hundreds of tables of logs take many seconds.
 */
export const reportStyle = `${tableStyle}
body { max-width: 1048px; padding: 20px 24px 40px; font-size: 16px; line-height: 24px; }
header > div { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; gap: 4px 16px; min-height: 34px; color: var(--ink-soft); font-size: 14px; }
header a { padding: 4px 12px; border: 1px solid var(--line); border-radius: 8px; color: var(--ink); font-weight: 600; text-decoration: none; }
header a:hover { background: var(--wash); }
h1 { margin: 4px 0 12px; font-size: 30px; line-height: 36px; overflow-wrap: anywhere; }
dl { display: grid; grid-template-columns: 84px 1fr; gap: 4px 0; margin: 0; }
dt { color: var(--ink-soft); }
dd { min-width: 0; margin: 0; overflow-wrap: anywhere; }
dd.broken { color: var(--broken); font-weight: 600; }
figure { margin: 20px 0 16px; padding: 0 16px 0 36px; container-type: inline-size; break-inside: avoid; }
figure > svg { display: block; width: 100%; overflow: visible; }
figure .middle, figure .wide { display: none; }
@container (min-width: 560px) { figure .narrow { display: none; } figure .middle { display: block; } }
@container (min-width: 880px) { figure .middle { display: none; } figure .wide { display: block; } }
@container (max-width: 559px) { .term.short { display: none; } }
@container (max-width: 879px) { .term.shortest { display: none; } }
figure text { fill: var(--ink); font-size: 14px; dominant-baseline: central; }
figure line { stroke: var(--hue, var(--line)); stroke-width: 2; }
figure line.paused { stroke-dasharray: 2 4; }
figure line.pointer { stroke: var(--ink-soft); stroke-width: 1; }
figure rect { fill: var(--hue, var(--ink-soft)); }
figure rect.outage { fill: var(--broken); opacity: 0.14; }
figure rect.away { fill: var(--ink-soft); opacity: 0.16; }
figure rect.stall { fill: var(--broken); mask: repeating-linear-gradient(90deg, #000 0 4px, #0000 0 7px); }
figure rect.cut { fill: var(--broken); }
figure ellipse { fill: var(--ink); }
figure .number, figure .term { fill: var(--paper); font-size: 12px; font-weight: 600; }
figure .number, figure .tick, text.stop { text-anchor: middle; }
figure .name { font-weight: 600; text-anchor: end; }
figure .tick { fill: var(--ink-soft); font-size: 12px; }
text.stop { fill: var(--broken); stroke: var(--paper); stroke-width: 3px; paint-order: stroke; font-size: 22px; font-weight: 600; }
figcaption { display: flex; flex-wrap: wrap; gap: 0 16px; color: var(--ink-soft); font-size: 12px; }
figcaption em { display: inline-block; width: 18px; height: 2px; margin-right: 6px; background: var(--ink-soft); vertical-align: middle; }
figcaption em.leads { height: 10px; border-radius: 5px; }
figcaption em.paused { border-top: 2px dotted; background: none; }
figcaption em.away { height: 12px; opacity: 0.2; }
figcaption em.outage { height: 12px; background: var(--broken); opacity: 0.2; }
figcaption em.stall { height: 4px; background: repeating-linear-gradient(90deg, var(--broken) 0 4px, #0000 0 7px); }
figcaption em.stop { width: auto; height: auto; background: none; color: var(--broken); font-size: 16px; font-style: normal; font-weight: 600; }
article { display: grid; grid-template-columns: minmax(0, 1fr) auto; grid-template-rows: auto auto 1fr; gap: 0 32px; padding: 16px 0; border-top: 1px solid var(--line); }
article:nth-of-type(n + 21):not(:has([open])) { content-visibility: auto; contain-intrinsic-size: auto 400px; margin-right: -4px; padding-right: 4px; }
article > :is(h2, p), summary { padding-left: 40px; overflow-wrap: anywhere; }
h2 { grid-area: 1 / 1; margin: 0 0 4px; font-size: 18px; line-height: 26px; }
h2 small { margin-left: 6px; font-size: 14px; }
h2 .number { display: inline-block; vertical-align: top; min-width: 26px; margin: 0 8px 0 -40px; padding-inline: 3px; border-radius: 13px; background: var(--ink); color: var(--paper); font-size: 14px; text-align: center; }
article > p { grid-area: 2 / 1; margin: 0 0 4px; }
details { grid-area: 3 / 1; font-size: 14px; line-height: 20px; }
details[open] { grid-area: 4 / 1 / auto / -1; }
pre.events { margin: 0; contain-intrinsic-size: auto 20000px; font: 12px/20px ui-monospace, monospace; white-space: pre-wrap; overflow-wrap: anywhere; }
@supports selector(::details-content) { details { display: contents; } summary { grid-area: 3 / 1; align-self: start; } details::details-content { grid-area: 4 / 1 / auto / -1; min-width: 0; } }
summary { width: fit-content; padding-block: 4px; color: var(--ink-soft); cursor: pointer; }
.logs { display: grid; grid-area: 1 / 2 / 4; grid-template-columns: 72px repeat(var(--columns), minmax(44px, max-content)); gap: 3px 4px; align-content: start; align-items: center; min-width: 400px; max-width: min(560px, 55vw); font-size: 14px; }
.logs > div { display: contents; }
.logs > div > :first-child { grid-column: 1; }
.logs .index, .logs .behind { color: var(--ink-soft); font-size: 12px; line-height: 16px; text-align: center; }
.logs .behind { grid-column: 2 / -1; text-align: left; }
.logs .node { font-weight: 600; line-height: 30px; white-space: nowrap; }
.logs .node small { font-size: 12px; }
.logs .node svg { width: 14px; fill: var(--hue); }
.entry { position: relative; height: 30px; padding: 9px 3px 0; border: 1px dashed var(--hue, var(--ink-soft)); border-radius: 6px; font-size: 12px; line-height: 18px; text-align: center; }
.entry small { position: absolute; top: 0; left: 3px; color: var(--hue, var(--ink-soft)); font-size: 10px; font-weight: 600; line-height: 12px; }
.entry code { display: block; overflow: hidden; font-family: 'JetBrains Mono Variable', 'JetBrains Mono', ui-monospace, monospace; text-overflow: ellipsis; white-space: nowrap; }
.entry.committed { border-style: solid; background: var(--hue, var(--ink-soft)); color: var(--paper); }
.entry.committed small { color: inherit; }
.entry.snapshot { padding: 5px 0 0; border: 0; background: var(--wash); color: var(--ink-soft); }
.entry.commit::after { content: ''; position: absolute; inset: -2px -4px -2px auto; width: 2px; border-radius: 1px; background: var(--ink); }
footer { padding-top: 16px; border-top: 1px solid var(--line); color: var(--ink-soft); font-size: 14px; line-height: 20px; }
footer p { margin: 0 0 4px; }
@media (max-width: 680px) {
  body { padding-inline: 16px; }
  h1 { font-size: 22px; line-height: 28px; }
  dl { grid-template-columns: 68px 1fr; font-size: 14px; line-height: 20px; }
  figure { padding-left: 28px; }
  article { display: block; }
  .logs { min-width: 0; max-width: none; margin: 8px 0; }
}
@page { margin: 14mm; }
@media print {
  body { padding: 0; font-size: 14px; line-height: 20px; }
  article { gap: 0 16px; }
  article:not(:has(details[open])) { break-inside: avoid; }
  .logs { min-width: 330px; }
  .events { content-visibility: visible; }
}
`;

/** Only a report with moves or held messages has these rules. */
export const movesStyle = `
figure .message line { stroke: var(--hue, var(--ink-soft)); stroke-width: 1; }
figure .message circle { fill: var(--hue, var(--ink-soft)); stroke: var(--hue, var(--ink-soft)); }
figure .waits line { stroke-dasharray: 2 3; }
figure .waits circle { fill: var(--paper); }
figure .dropped line { opacity: 0.25; }
figure .dropped text { fill: var(--broken); text-anchor: middle; }
.moves { padding: 16px 0; border-top: 1px solid var(--line); font-size: 14px; overflow-wrap: anywhere; }
.moves h2 { padding: 0; }
.moves ol { columns: 420px; column-gap: 48px; margin: 8px 0; }
.moves li { break-inside: avoid; }
.moves p { margin: 0; }
`;
