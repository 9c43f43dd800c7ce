// The method `none`: whoever connects may do everything, as client.admin.
import { drawGlobalId, EMPTY_BYTES, entity, isDrawnGlobalId } from '../../base/mod.ts'
import type { Random } from '../../env/mod.ts'
import { decode } from '../encoding/mod.ts'
import { introduction } from './cephx.ts'
import type { AuthStep } from './types.ts'

export const acceptAnyClient =
  (random: Random): AuthStep =>
  (payload) => {
    const { globalId } = decode(introduction, payload)
    return {
      name: entity('client.admin'),
      globalId: isDrawnGlobalId(globalId) ? globalId : drawGlobalId(random),
      caps: { mon: 'allow *', osd: 'allow *' },
      secret: undefined,
      reply: EMPTY_BYTES,
    }
  }
