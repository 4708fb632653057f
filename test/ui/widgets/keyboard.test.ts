import { expect, it } from 'vitest';
import { shortcutKeyOf } from '../../../src/ui/widgets/keyboard.ts';

it.each([
  ['Russian', 'я', 'KeyZ', false, 'z'],
  ['Russian', 'У', 'KeyE', true, 'E'],
  ['Russian', 'ю', 'Period', false, '.'],
  ['Russian', '.', 'Slash', false, '.'],
  ['Russian', 'ж', 'Semicolon', false, 'ж'],
  ['Greek', 'κ', 'KeyK', false, 'k'],
  ['Hebrew', 'ז', 'KeyZ', false, 'z'],
  ['Arabic', 'ظ', 'Slash', false, '/'],
  ['Arabic', '؟', 'Slash', true, '?'],
  ['Thai', 'ั', 'KeyY', false, 'y'],
  ['Korean', 'ㅏ', 'KeyK', false, 'k'],
  ['AZERTY', 'w', 'KeyZ', false, 'w'],
  ['AZERTY', ',', 'KeyM', false, ','],
  ['Dvorak', ';', 'KeyZ', false, ';'],
  ['QWERTZ', 'z', 'KeyY', false, 'z'],
  ['QWERTZ', 'µ', 'KeyM', false, 'µ'],
  ['BÉPO', 'à', 'KeyZ', false, 'à'],
  ['Turkish', 'ı', 'KeyI', false, 'ı'],
  ['French', 'Dead', 'KeyY', false, 'Dead'],
])('on the %s layout, %s at %s (Shift: %s) is the shortcut %s', (_layout, key, code, shiftKey, expected) => {
  expect(shortcutKeyOf({ key, code, shiftKey, altKey: false })).toBe(expected);
});

it('a Greek letter that Option types on a Latin layout is no shortcut', () => {
  expect(shortcutKeyOf({ key: 'Ω', code: 'KeyZ', shiftKey: false, altKey: true })).toBe('Ω');
});
