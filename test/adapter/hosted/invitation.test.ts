import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { CUT_OFF, parseInvitation } from '../../../src/adapter/protocol/hosted/invitation.ts';
import { parseUrls } from '../../../src/cli/client/connection.ts';
import { askForInvitation } from '../../../src/cli/commands/machines/read-invitation.ts';

const secret = '0123456789abcdef0123456789abcdef';
const invitation = { address: '192.168.1.20:4101', secret };
const link = `http://${invitation.address}/#join=${secret}`;
const redirect = `https://links.example/?url=${encodeURIComponent(link)}&data=1`;

it.each([
  ...['""', '„“', '«»', '<>', '()', '``', '**', '__', ' .', ' /', ' …', '\u200e\u200b'].map(
    (marks) => marks.charAt(0) + link + marks.charAt(1),
  ),
  `$ npx whitewater join '${link}'\r\n`,
  `[14:02] teacher: 100% of you, please:\n\n${link}\nbefore noon`,
  `See http://school.example/?page=1 and ${link.slice(7)}`,
  `[${link}](${link})`,
  `[${link.slice(0, -9)}…](${link})`,
  `<${link}|${link.slice(7)}>`,
  `${link}&host=${'f'.repeat(32)}`,
  link.toUpperCase(),
  link.replace('http', 'https'),
  link.replace('/#', '#'),
  link.replace('#', '?utm_source=x#'),
  link.replace('#join=', String.raw`\#join\=`),
  link.replace('#join=', '%23join%3D'),
  redirect,
  `https://other.example/?q=${encodeURIComponent(redirect)}`,
])('an invitation is found in %j', (text) => expect(parseInvitation(text)).toEqual(invitation));

it.each(['\n', '\r\n> '])('an invitation is found wherever %j wraps it', (wrap) => {
  for (let at = 0; at <= link.length; at += 1) {
    expect(parseInvitation(link.slice(0, at) + wrap + link.slice(at)), `at ${at}`).toEqual(invitation);
  }
});

it.each([
  ['[fd00::1]:4101', '[fd00::1]:4101'],
  ['10.0.0.1', '10.0.0.1:80'],
  ['localhost:4101', 'localhost:4101'],
])('an invitation can name %s', (host, address) => {
  expect(parseInvitation(`(http://${host}/#join=${secret})`)).toEqual({ address, secret });
});

it.each([
  [link.slice(0, -1), CUT_OFF],
  [`${link.slice(0, -1)} a link`, CUT_OFF],
  ['http://10.0.0.1:4101/', CUT_OFF],
  [`${link}0`, 'more than 32 characters'],
  [`${link} or ${link.replace('=0', '=1')}`, 'different invitations'],
  [`${link} or ${link.replace('=0', '=1').slice(0, -5)}`, 'different invitations'],
  [`[${link}](${link.replace('.20', '.21')})`, 'different invitations'],
  [link.replace('4101', '99999'), 'no valid address'],
  [link.slice(15), 'no valid address'],
  ['Good morning', 'not an invitation'],
])('%j is refused', (text, reason) => {
  expect(parseInvitation(text)).toHaveProperty('error', expect.stringContaining(reason));
});

it.each([
  [`Hello,\n\njoin us:\n${link}`, invitation],
  [`${link.slice(0, -9)}\n${link.slice(-9)}`, invitation],
  [`${link}\n${link.replace('=0', '=1')}\n`, { error: expect.stringContaining('different') as unknown }],
])('a terminal reads all lines of the paste %j', async (text, expected) => {
  const input = new PassThrough();
  const typed = [text, '\n'];
  expect(await askForInvitation(input, () => void input.write(typed.shift()))).toEqual(expected);
});

it.each([redirect, `Hello, ${link}`])('--url %j names only the host, because it gets the secret', (url) => {
  expect(parseUrls({ url })).toEqual([`http://${invitation.address}`]);
});
