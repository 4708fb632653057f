import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Instruction } from '../../src/inspect/model/step.ts';
import { plain } from '../../src/inspect/systems/plain.ts';
import { systems } from '../../src/inspect/systems/systems.ts';
import { adviceOf } from './all-advice.ts';

const DESTRUCTIVE = new RegExp(
  [
    /\b(?:rm|mv|delete|wipe|erase|purge|truncate|overwrite|restore|rebuild|reset|compact|kick|remove|replace|lower the)\b/,
    /\bforce[-_]|--force|peers\.json|(?:delete|forget)_|\bempty (?:it|its|the|data)\b|\bmove\b[^.]*\b(?:away|aside)\b/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'i',
);
const CHANGING = /\b(?:defrag|disarm|member (?:add|update)|systemctl (?:re)?st(?:art|op))\b/;

const isDestructive = (text: string): boolean => DESTRUCTIVE.test(text.replaceAll(/\b[Dd]o not [^.]*/g, ''));
const textsOf = ({ text, commands = [] }: Instruction<string>): readonly string[] => [text, ...commands];

it.each([
  'etcdctl member remove ID',
  'k3s server --cluster-reset',
  'vault operator raft remove-peer ID',
  'rabbitmq-queues delete_member QUEUE NODE',
  'Start it with an empty data folder.',
  'Lower the quorum.',
  'Do not wait. Move server/db away.',
])('counts "%s" as destructive', (text) => {
  expect(isDestructive(text)).toBe(true);
});

describe.each([...systems, plain])('the advice for $name', (system) => {
  const steps = adviceOf(system).flat();

  it('hides nothing destructive in a step of lower risk, a copy or a check', () => {
    const harmless = steps.flatMap((step) => (step.risk === 'destroys' ? [step.copy, step.requires.check] : [step]));
    expect([...new Set(harmless.flatMap(textsOf))].filter(isDestructive)).toEqual([]);
  });

  it('runs no command that changes something in a step that only looks', () => {
    const looks = steps.flatMap((step) =>
      step.risk === 'destroys' ? [step.requires.check] : step.risk === 'looks' ? [step] : [],
    );
    expect(looks.flatMap(({ commands = [] }) => commands).filter((command) => CHANGING.test(command))).toEqual([]);
  });

  it('explains every placeholder', () => {
    const unexplained = adviceOf(system).flatMap((list) => {
      const parts = list.flatMap((step) =>
        step.risk === 'destroys' ? [step, step.copy, step.requires.check] : [step],
      );
      const words = new Set(parts.flatMap(({ text }) => text.split(/\W+/)));
      return parts
        .flatMap(({ commands = [] }) => commands)
        .filter((command) => command.match(/\b[A-Z][A-Z_]{2,}\b(?!=)/g)?.some((word) => !words.has(word)));
    });
    expect([...new Set(unexplained)]).toEqual([]);
  });
});

it.each(['diagnosis/logs', 'diagnosis/outputs', 'advice'])(
  'leaves all destructive advice in %s to the guides of the systems',
  (part) => {
    const folder = new URL(`../../src/inspect/${part}/`, import.meta.url);
    const phrases = readdirSync(folder).flatMap(
      (name) => readFileSync(new URL(name, folder), 'utf8').match(/say`[^`]*/g) ?? [],
    );
    expect(phrases.length).toBeGreaterThan(0);
    // Such a phrase only adds names to a step of a guide.
    expect(phrases.filter((phrase) => !phrase.includes('{step.text}')).filter(isDestructive)).toEqual([]);
  },
);
