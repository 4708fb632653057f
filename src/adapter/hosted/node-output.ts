import * as v from 'valibot';

const logLineSchema = v.object({ msg: v.string(), err: v.optional(v.object({ message: v.string() })) });

/** Turns the output of a node's process into sentences. Its log has lines of JSON, which can arrive in pieces. */
export class NodeOutput {
  #unfinished = '';
  #lastLogged: string | undefined;

  take(text: string): readonly string[] {
    const lines = (this.#unfinished + text).split(/\r?\n/);
    this.#unfinished = lines.pop() ?? '';
    return lines.flatMap((line) => {
      // A node that fails logs the reason, and prints it too.
      if (line === '' || line === this.#lastLogged) return [];
      this.#lastLogged = readLogLine(line);
      return [this.#lastLogged ?? line];
    });
  }
}

function readLogLine(line: string): string | undefined {
  try {
    const { msg, err } = v.parse(logLineSchema, JSON.parse(line));
    return err === undefined ? msg : `${msg} ${err.message}`;
  } catch {
    return undefined;
  }
}
