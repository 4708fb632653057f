import { join, resolve } from 'node:path';
import { HOST_ID, nameMember } from '../../../adapter/protocol/hosted/roster.ts';
import { leaveCluster } from '../../../adapter/hosted/leave.ts';
import { MachineStartError } from '../../../adapter/hosted/machine-folder.ts';
import { canLeave, chooseSeat, listSeats, type Seat } from '../../../adapter/hosted/seats.ts';
import { codeOf, describeFolderError } from '../../../adapter/server/system/system-errors.ts';
import { stateFolder } from '../../../adapter/server/system/local-tokens.ts';
import { describeOtherShells, quoteWord } from '../../terminal/shell-words.ts';
import { onStopSignal } from '../../terminal/signals.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { spellCommand } from '../../../adapter/hosted/command-form.ts';

export interface LeaveFlags extends OutputOptions {
  readonly data?: string;
}

const exitCodes = {
  invalid: EXIT.invalid,
  refused: EXIT.no,
  unknown: EXIT.unknown,
  unreachable: EXIT.unavailable,
  'no-majority': EXIT.unavailable,
};

/** `whitewater leave`. Resolves to the exit code. */
export async function runLeave(flags: LeaveFlags, terminal: Terminal): Promise<number> {
  const data = flags.data === undefined ? defaultData() : resolve(flags.data);
  try {
    const seats = await listSeats(data);
    const seat = chooseSeat(seats);
    if (seat === undefined) throw explainNoChoice(seats, data);
    return await leave(seat, flags, terminal);
  } catch (error) {
    if (error instanceof MachineStartError) return reportError(terminal, flags, error.message, exitCodes[error.kind]);
    if (codeOf(error) === undefined) throw error;
    return reportError(terminal, flags, describeFolderError(data, error), EXIT.invalid);
  }
}

/** What `join` says when it ends. */
export async function describeKeptSeat(seat: Seat): Promise<string> {
  if (!canLeave(seat)) return `${seat.saved.id} has left the cluster. Its data stays in ${seat.folder}.\n`;
  const isDefault = chooseSeat(await listSeats(defaultData()).catch(() => []))?.folder === seat.folder;
  const command = isDefault ? spellCommand('leave') : formatCommand(seat);
  return `${seat.saved.id} stays a member, and the same command brings it back. To leave for good, run:\n  ${command}\n`;
}

export function defaultData(): string {
  return join(stateFolder(), 'machines');
}

async function leave(seat: Seat, flags: LeaveFlags, terminal: Terminal): Promise<number> {
  const { folder, saved } = seat;
  const name = nameMember(saved.roster, saved.id);
  const wasMember = canLeave(seat);
  if (wasMember) {
    terminal.progress(`Removing ${name} from its cluster …`);
    const removal = await leaveCluster(seat, { program: process.argv[1] ?? '', stopped: onStopSignal().stopped });
    if (removal.type !== 'removed') return reportError(terminal, flags, removal.reason, exitCodes[removal.type]);
  }
  const text = `${name} has left the cluster${wasMember ? '' : ' already'}. Its data stays in ${folder}.\n`;
  printResult(terminal, flags, { type: 'left', node: saved.id, folder }, text);
  return EXIT.ok;
}

function formatCommand({ folder }: Seat): string {
  return spellCommand('leave', '--data', quoteWord(folder)) + describeOtherShells(folder);
}

function explainNoChoice(seats: readonly Seat[], data: string): MachineStartError {
  const [last] = seats;
  if (last === undefined) {
    return new MachineStartError(
      'invalid',
      `${data} has no node of whitewater join. If you gave join a --data, give the same one here.`,
    );
  }
  const choices = seats
    .filter(canLeave)
    .map((seat) => `\nFor ${nameMember(seat.saved.roster, seat.saved.id)}:\n  ${formatCommand(seat)}`)
    .join('');
  if (seats.some(({ saved }) => saved.secret === last.saved.secret && saved.id !== HOST_ID)) {
    return new MachineStartError('invalid', `Several nodes have joined from this machine, so choose one.${choices}`);
  }
  const lines = [
    'This machine is the host, which cannot leave, because only it admits nodes.',
    `To remove only its node, run: ${spellCommand('member', 'remove', HOST_ID)}`,
    'To start over, stop the host, and start it with --new.',
    ...(choices === '' ? [] : [`It can leave the clusters that it has joined.${choices}`]),
  ];
  return new MachineStartError('refused', lines.join('\n'));
}
