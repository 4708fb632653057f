import { expect, it } from 'vitest';
import { NodeOutput } from '../../../src/adapter/hosted/node-output.ts';

it('the log of a node becomes sentences, wherever it is cut', () => {
  const text =
    '{"level":50,"msg":"n1 stopped."}\nn1 stopped.\r\n{"msg":"A request failed.","err":{"message":"EIO"}}\nPlain.\n';
  for (let cut = 0; cut < text.length; cut += 1) {
    const output = new NodeOutput();
    const sentences = [...output.take(text.slice(0, cut)), ...output.take(text.slice(cut))];
    expect(sentences).toEqual(['n1 stopped.', 'A request failed. EIO', 'Plain.']);
  }
});
