import type { World } from '../../core/run/world.ts';
import type { TextLine } from '../../core/yaml/yaml-file.ts';
import { parseCondition } from '../conditions/parse-condition.ts';
import { MAX_STORY_US, parseScenarioCommand, parseScenarioLine, STORY_TIME_LIMIT } from './scenario-line.ts';

/** The content of one part of a story. */
export interface Script {
  /** See `ScenarioLine`. */
  readonly do: readonly TextLine[];
  /** Conditions that are true afterwards. They protect the words of the next step. */
  readonly check: readonly TextLine[];
}

export interface StoryError {
  readonly line: number;
  readonly message: string;
}

/**
 * Finds the invalid commands and conditions of a story without playing it. Arguments that depend on the run are left to the
 * player: the leader, a follower, and all nodes after a change of members or regions, or if `world` is undefined.
 */
export function findScriptErrors(scripts: readonly Script[], world: World | undefined): readonly StoryError[] {
  let nodes = world?.nodes;
  let waitedUs = 0;
  const checkLine = (text: string): string | undefined => {
    const line = parseScenarioLine(text);
    if ('error' in line) return line.error;
    if ((line.type === 'wait' || line.type === 'advance') && waitedUs <= MAX_STORY_US) {
      waitedUs += Math.round(line.ms * 1_000);
      if (waitedUs > MAX_STORY_US) return `The waits up to this line add up to more than ${STORY_TIME_LIMIT}.`;
    }
    if (line.type === 'until') return checkCondition(line.condition);
    if (line.type === 'action' && ['start-node', 'set-regions'].includes(line.action.type)) nodes = undefined;
    if (line.type !== 'command' || nodes === undefined) return undefined;
    const command = parseScenarioCommand(line.command, nodes, nodes[0], nodes.at(-1), world);
    if ('error' in command && !/leader|follower/i.test(text)) return command.error;
    if ('error' in command || command.type === 'add-node' || command.type === 'membership') nodes = undefined;
    return undefined;
  };
  return scripts.flatMap((script) => [...errorsOf(script.do, checkLine), ...errorsOf(script.check, checkCondition)]);
}

function checkCondition(text: string): string | undefined {
  const condition = parseCondition(text);
  return 'error' in condition ? condition.error : undefined;
}

function errorsOf(lines: readonly TextLine[], check: (text: string) => string | undefined): readonly StoryError[] {
  return lines.flatMap(({ text, line }) => {
    const message = check(text);
    return message === undefined ? [] : [{ line, message }];
  });
}
