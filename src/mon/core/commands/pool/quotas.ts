// `ceph osd pool get-quota` and `set-quota`: limits on the bytes and objects in a pool.
import { answer, committed } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import { bytesText, countText } from '../../common/text.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import type { PgMapService } from '../../pgmap/service.ts'
import { invalid, pendingPoolNamed, poolNamed, text } from '../args.ts'

export function poolQuotaCommands(osdmap: OsdMapService, pgmap: PgMapService): Command[] {
  const get = (request: CommandRequest): CommandResult => {
    const pool = poolNamed(osdmap, text(request, 'pool'))
    const { objects, bytes } = pgmap.poolSum(pool.id)
    const { quotaMaxObjects, quotaMaxBytes } = pool
    const json = {
      pool_name: pool.name,
      pool_id: pool.id,
      quota_max_objects: quotaMaxObjects,
      current_num_objects: objects,
      quota_max_bytes: quotaMaxBytes,
      current_num_bytes: bytes,
    }
    return answer(request, json, () => {
      const line = (limit: number, shown: (n: number) => string, now: number): string =>
        limit === 0 ? 'N/A' : `${shown(limit)}  (current num: ${shown(now)})`
      return [
        `quotas for pool '${pool.name}':`,
        `  max objects: ${line(quotaMaxObjects, (n) => `${countText(n)} objects`, objects)}`,
        `  max bytes  : ${line(quotaMaxBytes, bytesText, bytes)}`,
      ].join('\n')
    })
  }
  const set = (request: CommandRequest): CommandResult => {
    const pool = pendingPoolNamed(osdmap, text(request, 'pool'))
    const field = text(request, 'field')
    const value = text(request, 'val')
    if (field !== 'max_objects' && field !== 'max_bytes') throw invalid(`invalid field '${field}': expected max_objects or max_bytes`)
    const isBytes = field === 'max_bytes'
    const limit = isBytes ? scaledNumber(value, 1024, /^(\d+)([KMGTPkmgtp]?)(?:i?B?)$/) : scaledNumber(value, 1000, /^(\d+)([kMGTP]?)$/)
    osdmap.pending.editPool(pool.id, isBytes ? { quotaMaxBytes: limit } : { quotaMaxObjects: limit })
    return committed(`set-quota ${field} = ${limit} for pool ${pool.name}`)
  }
  return [
    { prefix: 'osd pool get-quota', description: 'obtain object or byte limits for pool', args: ['pool'], permission: 'r', run: get },
    {
      prefix: 'osd pool set-quota',
      description: 'set object or byte limit on pool',
      args: ['pool', 'field', 'val'],
      permission: 'rw',
      run: set,
    },
  ]
}

function scaledNumber(value: string, step: number, shape: RegExp): number {
  const found = shape.exec(value)
  const power = found ? ' kmgtp'.indexOf((found[2] ?? '').toLowerCase() || ' ') : 0
  const n = found ? Number(found[1]) * step ** power : Number.NaN
  if (!Number.isSafeInteger(n))
    throw invalid(`error parsing value '${value}': expected a non-negative integer with an optional unit, such as 500 or 10G`)
  return n
}
