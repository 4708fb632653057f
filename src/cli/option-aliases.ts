import { type Command, InvalidArgumentError, Option } from 'commander';

type Alias = readonly [flags: string, original: string];

/** Gives the output and the node the same option in all commands. The actions read only the original. */
const optionAliases: Readonly<Record<string, readonly Alias[]>> = {
  init: [['-o, --output <file>', '--config']],
  serve: [['--node <node>', '--id']],
  restore: [
    ['-o, --output <folder>', '--into'],
    ['--id <node>', '--node'],
  ],
  recover: [
    ['-o, --output <folder>', '--into'],
    ['--id <node>', '--node'],
  ],
  test: [['-o, --output <folder>', '--out']],
  open: [['-o, --output <file>', '--html']],
  check: [['-o, --output <file>', '--html']],
  analyze: [['-o, --output <file>', '--out']],
  export: [['--id <name>', '--node']],
};

export function addOptionAliases(command: Command): void {
  for (const [flags, long] of optionAliases[command.name()] ?? []) {
    const original = command.options.find((option) => option.long === long);
    if (original === undefined) throw new Error(`${command.name()} has no option ${long}.`);
    const alias = new Option(flags, `the same as ${long}`).conflicts(original.attributeName());
    if (long === '--html') alias.argParser(parsePageName);
    else if (original.parseArg !== undefined) alias.argParser<unknown>(original.parseArg);
    command
      .addOption(alias)
      .on(`option:${alias.name()}`, () => {
        original.makeOptionMandatory(false);
      })
      .hook('preAction', () => {
        const value: unknown = command.getOptionValue(alias.attributeName());
        if (value !== undefined) command.setOptionValueWithSource(original.attributeName(), value, 'cli');
      });
  }
}

/** `export` takes its format from the name, so people expect that of other commands too. */
function parsePageName(path: string): string {
  if (!/\.(?:md|json|ndjson|csv|txt|pdf|svg|png)$/i.test(path)) return path;
  throw new InvalidArgumentError('This option writes HTML, so choose a name that ends in .html.');
}

/** The output of a command that takes it as its only argument, or as `--output`. */
export function chooseOutput(command: Command, argument: string | undefined): string {
  const { output } = command.opts<{ output?: string }>();
  if (output !== undefined && command.args.length > 0) {
    command.error('error: name the output either as an argument or with --output, not both');
  }
  return output ?? argument ?? command.error("error: missing required argument 'file'");
}
