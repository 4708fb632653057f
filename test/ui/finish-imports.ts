import { afterAll, vi } from 'vitest';

// A lazy part can still be loading when its test ends. The next file shares the modules, and would get the error of that import.
afterAll(() => vi.dynamicImportSettled());
