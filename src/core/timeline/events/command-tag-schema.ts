import * as v from 'valibot';
import { actionSchema, movedSchema } from '../../run/run-schema.ts';
import { shortName } from './message-schema.ts';

export const commandTagSchema = v.object({
  id: shortName,
  action: actionSchema,
  moved: movedSchema,
  slowMotion: v.exactOptional(v.picklist(['on', 'off'])),
  isUndo: v.exactOptional(v.literal(true)),
  isNewAddress: v.exactOptional(v.literal(true)),
});
