import { expect, it } from 'vitest';
import { createRandom, nextUint32 } from '../../../src/core/raft/random.ts';
import { aimed, type Edits } from '../subjects.ts';
import { seedOr, shareOf } from '../../support/scale.ts';
import { type Files, hasGo, NO_GO, subjectWith } from './labs.ts';
import { examineLab } from './outcomes.ts';

/** All fields of the subject's RPCs and entries, and its handlers. `Command:` is the field of the course's ApplyMsg. */
const names =
  /\b(?:Term|CandidateId|LastLog(?:Index|Term)|VoteGranted|LeaderId|PrevLog(?:Index|Term)|Entries|LeaderCommit|Success|ConflictIndex|LastIncluded(?:Index|Term)|Data|Command(?!:)|RequestVote|AppendEntries|InstallSnapshot)\b/g;

function renameAtRandom(files: Files, seed: number): Files {
  const rename = (name: string): string => `F${nextUint32(createRandom(seed, name)).toString(36)}`;
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [path, text.replaceAll(names, rename)]));
}

async function verdictsOf(files: Files, checks: readonly string[]): Promise<string[]> {
  const outcomes = Object.entries(await examineLab(files, checks));
  return outcomes.map(([id, outcome]) => `${id}: ${outcome.type} ${'rule' in outcome ? outcome.rule : ''}`);
}

const labs: readonly [row: number, expected: string, edits: Edits][] = [
  [1, 'figure-8: passed ', []],
  [2, 'figure-8: failed figure-8', [[' && rf.at(index).Term == rf.currentTerm', '']]],
  [3, 'refuses-a-shorter-log: failed vote-for-older-log', [['&& isUpToDate {', '&& (isUpToDate || true) {']]],
];

it.for(shareOf(labs, 1))(
  'random names (%i) change no verdict, such as "%s"',
  async ([row, expected, edits], { skip }) => {
    skip(!hasGo(), NO_GO);
    const files = subjectWith(edits);
    const share = shareOf(aimed, row);
    const checks = aimed.filter((id) => share.includes(id) || expected.startsWith(`${id}:`));
    const verdicts = await verdictsOf(files, checks);
    expect(verdicts).toContain(expected);
    expect(await verdictsOf(renameAtRandom(files, seedOr(0) + row), checks)).toEqual(verdicts);
  },
);
