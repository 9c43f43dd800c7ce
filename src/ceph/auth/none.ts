// The authentication method `none`. Every client is accepted as client.admin with full permissions.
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
      caps: { mon: 'allow *', mgr: 'allow *', osd: 'allow *', mds: 'allow *' },
      secret: undefined,
      reply: EMPTY_BYTES,
    }
  }
