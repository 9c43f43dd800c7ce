// Measures S3 with the same client and the same number of keys on every side. A turn writes new keys, reads them, and deletes them.
import { run } from '../../support/program.ts'
import { metered } from '../cpu.ts'
import { isCeph, type Server } from '../sides/side.ts'
import { prepareLoad, type Verb } from './s3-requests.ts'
import { type Figure, figure, type Work } from './work.ts'

/** The keys in a page of a listing. */
export const PAGE_KEYS = 1000
const SIZES = {
  '4k': { bytes: 4096, largeKeys: undefined, reads: ['get', 'head', 'list'] },
  '1m': { bytes: 1 << 20, largeKeys: 400, reads: ['get'] },
  '8m': { bytes: 8 << 20, largeKeys: 64, reads: ['get'] },
} as const

/** Ceph frees the tails of large objects two hours after their deletion, which fills small disks. */
async function collectGarbage(side: Server): Promise<void> {
  if (isCeph(side)) await run('radosgw-admin', ['-c', side.at, 'gc', 'process', '--include-all'])
}

let turns = 0
/** Each prefix sorts after the earlier ones, so that no listing passes over deleted keys. */
const newPrefix = (): string => `t${Date.now()}-${String(turns++).padStart(4, '0')}-`

function s3Work(size: keyof typeof SIZES): Work<Server> {
  const { bytes, largeKeys, reads } = SIZES[size]
  const isSmall = largeKeys === undefined
  const row = (verb: Verb): string => `s3-${size}-${verb}`
  const rowsOf = (verb: Verb): string[] => (isSmall && (verb === 'put' || verb === 'get') ? [row(verb), `${row(verb)}-cpu`] : [row(verb)])
  return {
    rows: (['put', ...reads, ...(isSmall ? ['delete' as const] : [])] as const).flatMap(rowsOf),
    isHeavy: !isSmall,
    async run(side, { seconds, keys, wanted, keepSmall }) {
      const target = side.s3
      if (!target) return {}
      const set = { prefix: newPrefix(), keys: largeKeys ?? keys, bytes }
      const figures: Record<string, Figure> = {}
      const measure = async (verb: Verb): Promise<void> => {
        const { result, cost } = await metered(side.pids, await prepareLoad(target, verb, set, seconds))
        const perSecond = result.ops / result.seconds
        figures[row(verb)] = figure(size === '8m' ? perSecond * 8 : perSecond, result.ops, cost, side)
        if (cost.gateways > 0) figures[`${row(verb)}-cpu`] = { value: (cost.gateways * 1e6) / result.ops }
      }
      await measure('put')
      for (const verb of reads) if (rowsOf(verb).some(wanted)) await measure(verb)
      if (wanted(row('delete'))) await measure('delete')
      else if (!(keepSmall && isSmall)) await (await prepareLoad(target, 'delete', set, 0))()
      if (size === '8m') await collectGarbage(side)
      return figures
    },
  }
}

export const smallS3Work = s3Work('4k')
export const s3Works: readonly Work<Server>[] = [smallS3Work, s3Work('1m'), s3Work('8m')]
