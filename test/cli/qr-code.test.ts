import { encode } from 'uqr';
import { expect, it } from 'vitest';
import { cleanForTerminal, markBlackOnWhite } from '../../src/cli/terminal/control-characters.ts';
import { drawQrCode } from '../../src/cli/terminal/qr-code.ts';

const invitation = 'http://192.168.1.2:4101/#join=0123456789abcdef0123456789abcdef';
const { data: darkModules, size } = encode(invitation, { border: 2 });

/** Which halves of the characters look dark in a terminal with that theme. */
function showInTerminal(text: string, theme: string): boolean[][] {
  return cleanForTerminal(text)
    .split('\n')
    .flatMap((line) => {
      const coloured = /^\p{Cc}\[38;5;16;48;5;231m(.*)\p{Cc}\[39;49m$/u.exec(line)?.[1];
      const isInkDark = coloured !== undefined || theme === 'light';
      return ['█▀', '█▄'].map((inked) =>
        (coloured ?? line).split('').map((cell) => inked.includes(cell) === isInkDark),
      );
    })
    .slice(0, size);
}

it.each(['light', 'dark'])('The QR code is dark on light in a %s terminal', (theme) => {
  expect(showInTerminal(drawQrCode(invitation, { blackOnWhite: markBlackOnWhite }), theme)).toEqual(darkModules);
});

it('The QR code without colours suits a dark terminal', () => {
  expect(showInTerminal(drawQrCode(invitation, {}), 'dark')).toEqual(darkModules);
});
