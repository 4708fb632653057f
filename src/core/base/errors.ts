/** Unlike `instanceof`, it also knows the errors of another realm. Under Jest, all errors of Node.js are such. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}

/** The message of an error, or any other thrown value as text. */
export function errorMessage(error: unknown): string {
  return isError(error) ? error.message : String(error);
}
