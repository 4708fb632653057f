import { Argument, type Command, Help, type Option } from 'commander';
import type { AddCommand } from '../terminal/terminal.ts';
import { helpText } from '../help/help-text.ts';

const shells = ['bash', 'zsh', 'fish'] as const;

type Shell = (typeof shells)[number];

const help = `
To complete commands and options with Tab in each new bash, add this line to ~/.bashrc:
  source <(whitewater completion bash)

For zsh, add this line to ~/.zshrc, after compinit:
  source <(whitewater completion zsh)

For fish, run this once:
  whitewater completion fish > ~/.config/fish/completions/whitewater.fish`;

/** `whitewater completion`: prints a script that completes the commands and options of the program. */
export const addCompletionCommand: AddCommand = (program, terminal) => {
  program
    .command('completion')
    .description('Print the script that completes commands in bash, zsh or fish')
    .addArgument(new Argument('<shell>', 'the shell').choices(shells))
    .addHelpText('after', helpText(help))
    .action((shell: Shell) => terminal.out(scripts[shell](placesOf(program))));
};

/** The words that can follow a command. */
interface Place {
  /** The command with its groups, such as ` member add`. Empty for the program. */
  readonly path: string;
  readonly words: readonly Word[];
  readonly options: readonly Option[];
}

interface Word {
  readonly text: string;
  readonly description: string;
}

function placesOf(command: Command, path = ''): readonly Place[] {
  const visible = new Help();
  const subcommands = visible
    .visibleCommands(command)
    .flatMap((one) => [one.name(), ...one.aliases()].map((name) => ({ name, one })));
  const choices = command.registeredArguments.flatMap(({ argChoices = [] }) => argChoices);
  const words = [
    ...subcommands.map(({ name, one }) => ({ text: name, description: one.description() })),
    ...choices.map((text) => ({ text, description: '' })),
  ];
  const place = { path, words, options: visible.visibleOptions(command) };
  return [place, ...subcommands.flatMap(({ name, one }) => placesOf(one, `${path} ${name}`))];
}

/** The option as text, the long form if it has one. */
function flagOf({ long, short }: Option): string {
  return long ?? short ?? '';
}

function takesValue({ required, optional }: Option): boolean {
  return required || optional;
}

const scripts: Readonly<Record<Shell, (places: readonly Place[]) => string>> = { bash, zsh, fish };

/** Quotes a text for bash and zsh. */
function quote(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

/** The lines of a `case` over the options that take a value. Their other values are files or free text. */
function valueCases(places: readonly Place[], format: (choices: readonly string[]) => string): readonly string[] {
  return places.flatMap(({ path, options }) =>
    options
      .filter(takesValue)
      .flatMap(({ short, long, argChoices = [] }) =>
        [short, long].flatMap((flag) =>
          flag === undefined ? [] : [`    (${quote(`${path}:${flag}`)}) ${format(argChoices)} ;;`],
        ),
      ),
  );
}

function bash(places: readonly Place[]): string {
  const paths = places.slice(1).map(({ path }) => quote(path));
  const format = (words: readonly string[]): string => `words=${quote(words.join(' '))}`;
  return `# Completion of whitewater for bash
_whitewater() {
  local part place='' words=''
  for part in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    case "$place $part" in (${paths.join('|')}) place="$place $part" ;; esac
  done
  case "$place:\${COMP_WORDS[COMP_CWORD-1]}" in
${valueCases(places, format).join('\n')}
    (*) case "$place" in
${places
  .map(({ path, words, options }) => {
    const all = [...words.map(({ text }) => text), ...options.map(flagOf)];
    return `      (${quote(path)}) ${format(all)} ;;`;
  })
  .join('\n')}
    esac ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _whitewater whitewater
`;
}

function zsh(places: readonly Place[]): string {
  const paths = places.slice(1).map(({ path }) => quote(path));
  const describe = ({ text, description }: Word): string => quote(`${text}:${description}`);
  return `#compdef whitewater
# Completion of whitewater for zsh
_whitewater() {
  local part place=''
  local -a found
  for part in "\${(@)words[2,CURRENT-1]}"; do
    case "$place $part" in (${paths.join('|')}) place="$place $part" ;; esac
  done
  case "$place:\${words[CURRENT-1]}" in
${valueCases(places, (choices) => `found=(${choices.map(quote).join(' ')})`).join('\n')}
    (*) case "$place" in
${places
  .map(({ path, words, options }) => {
    const flags = options.map((option) => ({ text: flagOf(option), description: option.description }));
    return `      (${quote(path)}) found=(${[...words, ...flags].map(describe).join(' ')}) ;;`;
  })
  .join('\n')}
    esac ;;
  esac
  _describe whitewater found || _files
}
compdef _whitewater whitewater
`;
}

function fish(places: readonly Place[]): string {
  const quoted = (text: string): string => `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
  const paths = places.slice(1).map(({ path }) => quoted(path));
  const lines = places.flatMap(({ path, words, options }) => {
    const start = `complete -c whitewater -n ${quoted(`__whitewater_at ${quoted(path)}`)}`;
    return [
      ...words.map(({ text, description }) => `${start} -f -a ${quoted(text)} -d ${quoted(description)}`),
      ...options.map((option) => {
        const name = option.long === undefined ? `-s ${option.short?.slice(1) ?? ''}` : `-l ${option.long.slice(2)}`;
        const choices = option.argChoices === undefined ? '' : ` -x -a ${quoted(option.argChoices.join(' '))}`;
        return `${start} ${name}${takesValue(option) ? ' -r' : ''}${choices} -d ${quoted(option.description)}`;
      }),
    ];
  });
  return `# Completion of whitewater for fish
function __whitewater_at
  set -l place ''
  for part in (commandline -opc)[2..]
    contains -- "$place $part" ${paths.join(' ')}; and set place "$place $part"
  end
  test "$place" = "$argv[1]"
end
${lines.join('\n')}
`;
}
