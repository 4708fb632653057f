import { UNNAMED_CLIENT } from '../../run/client-actor.ts';
import type { ActorId } from '../events/event.ts';

/** The client whose person reads a text, which then says "you". Undefined: the text names all actors by their ids. */
export type Reader = ActorId | undefined;

/** `c1 sends`, or `You send`. Only for verbs whose third person ends in a plain s. */
export function subjectDoes(actor: ActorId, verb: string, reader: Reader): string {
  return actor === reader ? `You ${verb}` : `${actor} ${verb}s`;
}

/** `c1`, `a client`, or `you`. */
export function nameOf(actor: ActorId, reader: Reader): string {
  if (actor === UNNAMED_CLIENT) return 'a client';
  return actor === reader ? 'you' : actor;
}

/** `c1's`, or `your`. */
export function possessiveOf(actor: ActorId, reader: Reader): string {
  return actor === reader ? 'your' : `${nameOf(actor, reader)}'s`;
}
