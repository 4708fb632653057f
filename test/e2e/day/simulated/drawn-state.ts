import type { Run } from '../../../../src/core/run/run.ts';

export interface DrawnNode {
  readonly id: string;
  readonly status: string | undefined;
  readonly role: string | undefined;
  /** Undefined for a node that is too small for its term. */
  readonly term: number | undefined;
}

export interface DrawnLog {
  readonly id: string;
  readonly cells: readonly { index: number; term: number; text: string; isFilled: boolean }[];
  /** The index behind which the bar stands, or 0 without a bar. */
  readonly commitIndex: number;
  /** The last index of the block of the snapshot, or 0. */
  readonly baseIndex: number;
}

export interface DrawnPanel {
  /** The indexes that have a column of their own. */
  readonly indexes: readonly number[];
  readonly logs: readonly DrawnLog[];
  /** The nodes whose name is struck out. */
  readonly removed: readonly string[];
  /** The keys that changed last, each with its values. */
  readonly rows: readonly { key: string; groups: readonly { value: string | undefined; holders: string }[] }[];
  readonly summary: string;
  /** A note about restarted nodes can take the only line of the keys. */
  readonly hasNote: boolean;
}

/** What the card of a challenge says. */
interface DrawnAttempt {
  readonly title: string;
  readonly moves: number;
  readonly isSolved: boolean;
}

export interface Look {
  readonly run: Run;
  readonly isBusy: boolean;
  /** The moment that the clock shows, to a millisecond. */
  readonly shownUs: number;
  readonly isLive: boolean;
  readonly stage: readonly DrawnNode[];
  /** Undefined while another tab is open. */
  readonly panel: DrawnPanel | undefined;
  readonly attempt: DrawnAttempt | undefined;
  /** True if the run is not the person's own cluster. */
  readonly isBeside: boolean;
}

/** Runs in the page. Pauses the clock, lets the page draw, and reads what a person sees. */
export async function lookAtPage(): Promise<Look> {
  const { clock } = await whitewater.status();
  if (clock.playing) await whitewater.pause();
  const run = await whitewater.run();
  await new Promise(requestAnimationFrame);
  await new Promise(requestAnimationFrame);

  const all = (selector: string, root: ParentNode = document): HTMLElement[] => [
    ...root.querySelectorAll<HTMLElement>(selector),
  ];
  const textOf = (selector: string, root: ParentNode = document): string => all(selector, root)[0]?.textContent ?? '';
  const leftOf = (element: HTMLElement | undefined): number => Number.parseFloat(element?.style.left ?? '');
  const heads = all('.log-head').map((head) => ({
    to: Number(head.dataset['to']),
    isFold: head.dataset['type'] === 'fold',
    right: leftOf(head) + Number.parseFloat(head.style.width),
  }));
  const indexBefore = (bar: HTMLElement): number => heads.find(({ right }) => right === leftOf(bar))?.to ?? NaN;
  const panel: DrawnPanel = {
    indexes: heads.flatMap(({ to, isFold }) => (isFold ? [] : to)),
    logs: all('.log-row').map((row) => ({
      id: row.dataset['node'] ?? '',
      cells: all('.log-cell:not(.gone)', row).map((cell) => ({
        index: Number(cell.dataset['index']),
        term: Number(textOf('.log-term', cell)),
        text: textOf('.log-text', cell),
        isFilled: !cell.matches('.uncommitted'),
      })),
      commitIndex: all('.log-commit', row).map(indexBefore)[0] ?? 0,
      baseIndex: Number(all('.log-snapshot', row)[0]?.dataset['index'] ?? 0),
    })),
    removed: all('.log-node s').map(({ textContent }) => textContent),
    rows: all('.key-row').map((row) => ({
      key: textOf('dt', row),
      groups: all('.key-group', row).map((group) => ({
        value: all('samp', group)[0]?.textContent,
        holders: textOf('span', group),
      })),
    })),
    summary: textOf('.state-summary'),
    hasNote: all('.key-note').length > 0,
  };
  const title = all('.challenge')[0]?.ariaLabel ?? undefined;
  const solved = textOf('.challenge-solved strong');
  const moves = Number(/\d+/.exec(solved || textOf('.challenge-foot strong'))?.[0] ?? 0);
  return {
    run,
    attempt: title === undefined ? undefined : { title, moves, isSolved: solved !== '' },
    isBeside: all('.header-back').length > 0,
    isBusy: clock.playing || clock.busy !== undefined,
    shownUs: Math.round(Number.parseFloat(textOf('.clock-time')) * 1_000_000),
    isLive: all('[aria-label="Moment shown"]')[0]?.getAttribute('aria-valuetext') === 'live',
    stage: all('.stage .node[data-node]').map((node) => {
      const term = /\d+/.exec(textOf('.term-badge', node))?.[0];
      const { node: id = '', status, role } = node.dataset;
      return { id, status, role, term: term === undefined ? undefined : Number(term) };
    }),
    panel: all('.log-grid').length === 0 ? undefined : panel,
  };
}
