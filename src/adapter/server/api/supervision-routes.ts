import type { FastifyInstance } from 'fastify';
import * as v from 'valibot';
import { errorMessage } from '../../../core/base/errors.ts';
import { Problem } from '../net/problem.ts';
import { type Supervision, supervisionVerbs } from '../node/supervised-process.ts';
import { parseNodeId } from './request-options.ts';

const verbSchema = v.picklist(supervisionVerbs);

/** Routes that control the processes of `whitewater cluster`. */
export function addSupervisionRoutes(app: FastifyInstance, supervision: Supervision | undefined): void {
  const requireSupervision = (): Supervision => {
    if (supervision !== undefined) return supervision;
    throw new Problem('no-supervisor', 'This node was not started by whitewater cluster.');
  };
  app.get('/processes', () => ({ processes: requireSupervision().states() }));
  app.post<{ Params: { readonly node: string; readonly verb: string } }>(
    '/processes/:node/:verb',
    async ({ params }) => {
      const supervisor = requireSupervision();
      const verb = v.safeParse(verbSchema, params.verb);
      if (!verb.success) throw new Problem('bad-request', `The verb must be one of ${supervisionVerbs.join(', ')}.`);
      const node = parseNodeId(params.node);
      try {
        await supervisor[verb.output](node);
      } catch (error) {
        throw new Problem('supervisor-refused', errorMessage(error));
      }
      return { processes: supervisor.states() };
    },
  );
}
