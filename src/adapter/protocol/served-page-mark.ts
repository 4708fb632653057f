/** The name of the `meta` element in pages that a node serves. */
export const SERVED_PAGE_MARK = 'whitewater-node';

/** The name of the `meta` element in the page that `whitewater open --follow` serves. */
export const REPORT_PAGE_MARK = 'whitewater-report';

/** The name of the `meta` element in the page that `whitewater test --watch` serves. */
export const WATCH_PAGE_MARK = 'whitewater-watch';

/** The name of the `meta` element in the page that `whitewater host` and `whitewater join` serve. */
export const HOSTED_PAGE_MARK = 'whitewater-hosted';
