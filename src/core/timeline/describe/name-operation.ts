import type { Operation } from '../../kv/command.ts';

type Print = (text: string) => string;

/** Quotes a printed key that ends in `+`, because a write to `y+` would look like an append to `y`. */
export function quoteIfPlus(key: string): string {
  return key.endsWith('+') ? `"${key}"` : key;
}

/** The short name of an operation: `x=5`, `x+=5`, `get x`. Each place quotes or cuts the key and the value to fit its room. */
export function nameOperation(operation: Operation, printKey: Print, printValue: Print = printKey): string {
  const key = quoteIfPlus(printKey(operation.key));
  switch (operation.type) {
    case 'set':
      return `${key}=${printValue(operation.value)}`;
    case 'append':
      return `${key}+=${printValue(operation.value)}`;
    case 'get':
      return `get ${key}`;
    case 'delete':
      return `del ${key}`;
    // Its value is left out, because it is not always written.
    case 'compare-and-set':
      return `cas ${key}`;
  }
}
