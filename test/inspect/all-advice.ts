import { type Setting, stepsOf } from '../../src/inspect/model/guide.ts';
import type { SystemReader } from '../../src/inspect/model/evidence.ts';
import type { Step } from '../../src/inspect/model/step.ts';

/** All lists of steps that a system can give, in any product. */
export function adviceOf({ messages = [], guide = {}, recoveries = [] }: SystemReader): readonly (readonly Step[])[] {
  const { products = {}, version: _, firstTerm: __, productsWithDefaultUrl: ___, ...waysOut } = guide;
  const settings = [undefined, ...Object.keys(products)].map((product): Setting => ({ product }));
  const advice = [...messages.flatMap(({ steps, ifLasting }) => [steps, ifLasting?.steps]), ...Object.values(waysOut)];
  return [
    ...advice.flatMap((one) => settings.map((setting) => stepsOf(one, setting))),
    ...recoveries.map(({ steps }) => steps),
  ];
}
