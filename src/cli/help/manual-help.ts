import { DEFAULT_PAGE_PORT } from '../page/page-errors.ts';

export const manualHelp = `To read the manual, run whitewater play and open http://localhost:${DEFAULT_PAGE_PORT}/manual/ in your browser. It needs no network.`;
