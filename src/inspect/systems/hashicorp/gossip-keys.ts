import type { Setting } from '../../model/guide.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { change, look, type Step } from '../../model/step.ts';

// The errors of memberlist begin with a capital in older releases, and the oldest ones say "SecretKey" for "encryption".
const WORDS = ['but remote state is not encrypted', 'emote state is encrypted and'];
const GOT_PLAIN = String.raw`\w+ is configured but remote state is not encrypted`;
const GOT_ENCRYPTED = String.raw`[Rr]emote state is encrypted and \w+ is not configured`;

/** An agent also logs the error that the other side has sent back, in which the two have changed places. */
const own = (error: string): string => String.raw`(?<!remote error: )\b${error}`;
const passedOn = (error: string): string => `remote error: ${error}`;

/** Docker, Loki and Alertmanager use memberlist too, but with `level=` in their lines. They have no setting `encrypt`. */
const matchAny = (...errors: readonly string[]): RegExp =>
  new RegExp(String.raw`^(?!.*\blevel=).*(?:${errors.join('|')})`);

const CHECK_CALLER = look(
  'Check that the address in the line is that of an agent of this cluster. A port scan, or a health check that sends data to the gossip port, causes the same line.',
);

function shareKey({ product }: Setting): readonly Step[] {
  const inConsul = 'serf/local.keyring and, on a server, serf/remote.keyring';
  const inNomad = 'server/serf.keyring';
  const files =
    product === 'consul' ? inConsul : product === 'nomad' ? inNomad : `${inConsul} in Consul, or ${inNomad} in Nomad`;
  return [
    change(
      'Give both agents the same gossip key in the setting "encrypt". Use the key of the agents that already work together. If those have no key, the other agent must have none either. After you change the setting of an agent, restart that agent.',
    ),
    change(
      `An agent that has stored a keyring ignores "encrypt". If its stored key is the wrong one, rename the keyring in its data folder before the restart: ${files}.`,
    ),
  ];
}

const common = {
  avoid: 'Do not delete the data folder, because the Raft data is not at fault.',
  isOfGossipKey: true,
  weight: 'cause',
} as const;

/** The messages of Consul and Nomad about agents that cannot read each other's gossip. */
export const gossipKeyMessages: readonly KnownMessage[] = [
  {
    ...common,
    id: 'gossip-key-missing-there',
    words: [...WORDS, 'Decrypt packet failed'],
    pattern: matchAny(
      own(GOT_PLAIN),
      passedOn(GOT_ENCRYPTED),
      'Decrypt packet failed: [Uu]nsupported encryption version',
    ),
    meaning:
      'This agent has a gossip key, but the other side that the line names does not encrypt its gossip. That usually is an agent without a gossip key.',
    steps: (setting) => [CHECK_CALLER, ...shareKey(setting)],
  },
  {
    ...common,
    id: 'gossip-key-missing-here',
    words: WORDS,
    pattern: matchAny(own(GOT_ENCRYPTED), passedOn(GOT_PLAIN)),
    meaning:
      'The agent that the line names has a gossip key, but this one does not encrypt its gossip. That usually means that this agent has no gossip key.',
    steps: shareKey,
  },
  {
    ...common,
    id: 'gossip-key-differs',
    words: ['installed keys could decrypt'],
    pattern: matchAny('[Nn]o installed keys could decrypt the message'),
    meaning:
      'This agent and the one that the line names cannot read each other’s gossip, because they do not use the same gossip key.',
    steps: (setting) => [
      look('Check that the address in the line is that of an agent of this cluster, and not of another one.'),
      ...shareKey(setting),
    ],
  },
];
