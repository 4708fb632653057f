/** Unlike `instanceof`, it also knows the errors of another realm. Under Jest, all errors of Node.js are such. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}

const NO_REASONS: ReadonlySet<unknown> = new Set([null, undefined, '']);

/** The message of an error, or any other thrown value as text. It is never empty, because sentences end with it. */
export function errorMessage(error: unknown): string {
  if (!isError(error)) return NO_REASONS.has(error) ? 'unknown reason' : String(error);
  if (!isSchemaError(error)) return error.message === '' ? error.name : error.message;
  // The message of valibot names no field, and repeats a value that can be a secret.
  const field = error.issues[0].path?.map(({ key }) => String(key)).join('.');
  return `The data has an unexpected format${field === undefined ? '' : ` in the field ${field}`}.`;
}

/** The `ValiError` that `parse` of valibot throws. */
interface SchemaError extends Error {
  readonly issues: readonly [{ readonly path?: readonly { readonly key: unknown }[] }];
}

function isSchemaError(error: Error): error is SchemaError {
  return error.name === 'ValiError' && 'issues' in error;
}
