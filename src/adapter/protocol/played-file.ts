/** The address of `whitewater play FILE` ends with this and a secret. */
export const PLAYED_FILE_PREFIX = '#file=';

/** The page gets the file here, with the secret as its bearer token. */
export const PLAYED_FILE_PATH = 'played-file';

/** The headers of the response. The name is encoded as a URI component. */
export const PLAYED_FILE_HEADERS = { name: 'whitewater-file-name', kind: 'whitewater-file-kind' } as const;
