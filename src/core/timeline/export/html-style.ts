import { TERM_HUES } from '../view/term-hues.ts';

/** The colours are those of tokens.css, so that a term looks as it does in the playground. */
const termColors = `:root { --term-0: oklch(55.5% 0.2 286); --term-1: oklch(54% 0.1 179); --term-2: oklch(57.3% 0.145 55); --term-3: oklch(53% 0.2 342); --term-4: oklch(54.6% 0.2 258); --term-5: oklch(52.4% 0.178 142); --term-6: oklch(55.4% 0.2 315); --term-7: oklch(53.9% 0.112 102); }
@media (prefers-color-scheme: dark) {
  :root { --term-0: oklch(71% 0.15 284); --term-1: oklch(79% 0.135 180); --term-2: oklch(71% 0.15 58); --term-3: oklch(78% 0.15 345); --term-4: oklch(70% 0.15 256); --term-5: oklch(75.4% 0.15 135); --term-6: oklch(72.6% 0.15 311); --term-7: oklch(80.5% 0.15 102); }
}`;

const hues = Array.from({ length: TERM_HUES }, (_, hue) => hue);

/** A class for each hue of a term. */
export const termStyle = `${termColors}
${hues.map((hue) => `.t${hue} { border-left: 4px solid var(--term-${hue}); }`).join('\n')}`;

/** The lanes share at most 45 % of the window, so that the table fits with any number of nodes. The body sets `--lanes`. */
export const tableStyle = `
:root { color-scheme: light dark; --ink: oklch(24.2% 0.027 248); --ink-soft: oklch(50% 0.028 244); --paper: oklch(100% 0 0); --wash: oklch(96.5% 0.006 240); --line: oklch(92.8% 0.009 243); --broken: oklch(55% 0.205 24); --broken-wash: oklch(97% 0.014 24); }
@media (prefers-color-scheme: dark) {
  :root { --ink: oklch(95% 0.008 245); --ink-soft: oklch(74% 0.022 247); --paper: oklch(21.5% 0.02 252); --wash: oklch(29.5% 0.025 252); --line: oklch(30.5% 0.024 252); --broken: oklch(72% 0.17 22); --broken-wash: oklch(27% 0.05 22); }
}
${termColors}
* { box-sizing: border-box; }
body { --lane: min(40px, 45vw / var(--lanes)); max-width: 1400px; margin: 0 auto; padding: 24px min(24px, 2vw); background: var(--paper); color: var(--ink); font: 14px/20px 'Inter Variable', Inter, system-ui, sans-serif; font-variant-numeric: tabular-nums; }
h1 { margin: 0 0 8px; font-size: 24px; line-height: 32px; letter-spacing: -0.02em; }
header { margin-bottom: 12px; }
header p { margin: 0 0 4px; }
header p + p, small, .quiet { color: var(--ink-soft); }
small { font-size: inherit; font-weight: 400; white-space: nowrap; }
.events { content-visibility: auto; contain-intrinsic-size: auto 28000px; }
table { table-layout: fixed; width: 100%; border-collapse: collapse; }
th, td { padding: 4px 0; vertical-align: top; }
thead th { position: sticky; z-index: 3; top: 0; width: var(--lane); padding: 8px 0; background: var(--paper); box-shadow: 0 1px var(--line); font-size: 12px; font-weight: 600; vertical-align: bottom; white-space: nowrap; }
thead th:first-child { width: 56px; }
thead th:nth-child(2) { width: var(--time); }
thead th:nth-last-child(2) { z-index: 4; }
thead th:last-child { width: auto; }
thead span { display: inline-block; vertical-align: bottom; }
.upright thead span { max-height: 10em; overflow: hidden; writing-mode: vertical-rl; rotate: 180deg; line-height: 1; }
tr > :nth-child(-n + 2) { padding-right: 12px; color: var(--ink-soft); text-align: right; white-space: nowrap; }
tr > :last-child { padding-left: 24px; text-align: left; overflow-wrap: anywhere; }
tbody th { font-weight: 400; }
tbody tr:hover, .action { background: var(--wash); }
.action, .leader, .fault { font-weight: 600; }
.fault { background: var(--broken-wash); color: var(--broken); }
td:not(:last-child) { position: relative; background: linear-gradient(90deg, transparent calc(50% - var(--half, 1px)), var(--hue, var(--line)) 0 calc(50% + var(--half, 1px)), transparent 0) 0 0 / var(--lane) 100%; }
td.leads { --half: 3px; }
td.down { --half: 0px; }
mark { position: absolute; z-index: 2; top: 4px; left: 50%; min-width: min(20px, var(--lane)); height: 20px; padding: 0 2px; translate: -50%; border-radius: 10px; background: var(--hue, var(--ink-soft)); color: var(--paper); font-size: 12px; font-weight: 600; text-align: center; white-space: nowrap; }
i { position: absolute; z-index: 1; top: 13px; left: 50%; width: calc(var(--span) * var(--lane) - 3px); height: 2px; background: var(--hue, var(--ink-soft)); transform-origin: 0; }
i::after { content: ''; position: absolute; top: -3px; right: -1px; border: 4px solid transparent; border-right: 0; border-left: 7px solid var(--hue, var(--ink-soft)); }
i.back { scale: -1 1; }
i.lost { background: repeating-linear-gradient(90deg, var(--hue, var(--ink-soft)) 0 3px, transparent 0 6px); }
${hues.map((hue) => `.h${hue} { --hue: var(--term-${hue}); }`).join('\n')}
@media (max-width: 700px) {
  tr > :first-child { display: none; }
  tr > :last-child { padding-left: 8px; }
  tbody th { font-size: 12px; }
  thead th:nth-child(2) { width: calc(var(--time) * 0.8); }
  thead span { writing-mode: vertical-rl; rotate: 180deg; line-height: 1; }
}
@media print { * { -webkit-print-color-adjust: exact; print-color-adjust: exact; } }
`;
