/**
 * The oldest browsers that the page, the manual and exported reports support. The build lowers syntax and CSS for them, and
 * `npm run check` refuses features that they lack. If you raise a version, add one of its new features to notice.ts.
 */
export const oldest = { chrome: '117', edge: '117', firefox: '121', safari: '16.4' };

export const OLDEST_IN_WORDS = `Chrome ${oldest.chrome}, Edge ${oldest.edge}, Firefox ${oldest.firefox} or Safari ${oldest.safari}`;

/** For Vite's `build.target`. */
export const buildTarget = Object.entries({ ...oldest, ios: oldest.safari }).map(([name, version]) => name + version);
