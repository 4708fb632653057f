import { describe, expect, it } from 'vitest';
import { createNodeLogger } from '../../../../src/adapter/server/system/node-logger.ts';

/** Returns the lines that the logger writes. */
function captureLines(
  level: string | undefined,
  write: (log: ReturnType<typeof createNodeLogger>) => void,
): readonly unknown[] {
  const lines: unknown[] = [];
  write(createNodeLogger('n1', level, { write: (line: string) => void lines.push(JSON.parse(line)) }));
  return lines;
}

describe('createNodeLogger', () => {
  it("logs the node's name, and never a token, value, body or header", () => {
    const [line] = captureLines(undefined, (log) => {
      log.info(
        {
          term: 3,
          token: 's',
          value: 's',
          body: 's',
          headers: { authorization: 's' },
          request: { token: 's', value: 's' },
        },
        'n1 leads term 3.',
      );
    });
    expect(line).toMatchObject({ node: 'n1', term: 3, msg: 'n1 leads term 3.' });
    expect(JSON.stringify(line)).not.toContain('"s"');
  });

  it.each([
    [undefined, ['info', 'error']],
    ['error', ['error']],
    ['debug', ['debug', 'info', 'error']],
    ['silent', []],
    ['loud', ['info', 'error']],
  ] as const)('with level %s logs the levels %j', (level, levels) => {
    const lines = captureLines(level, (log) => {
      log.debug('debug');
      log.info('info');
      log.error('error');
    });
    expect(lines.map((line) => (line as { readonly msg: string }).msg)).toEqual(levels);
  });
});
