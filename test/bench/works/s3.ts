// Measures S3 with the same client and the same number of keys on every side. A turn writes new keys, reads them, and deletes them.
import { run } from '../../support/program.ts'
import { metered } from '../cpu.ts'
import { isCeph, type Server } from '../sides/side.ts'
import { type KeySet, prepareLoad, type Verb, visit } from './s3-requests.ts'
import { type Figure, figure, LARGE_KEYS, type Work } from './work.ts'

/** The keys in a page of a listing. */
export const PAGE_KEYS = 1000
const SIZES = {
  '4k': { bytes: 4096, reads: ['get', 'head', 'list'] },
  '1m': { bytes: 1 << 20, perLargeKey: 6.25, reads: ['get'] },
  '8m': { bytes: 8 << 20, perLargeKey: 1, reads: ['get'] },
} as const

/** Ceph frees the tails of large objects two hours after their deletion, which fills small disks. */
async function collectGarbage(side: Server): Promise<void> {
  if (isCeph(side)) await run('radosgw-admin', ['-c', side.at, 'gc', 'process', '--include-all'])
}

let turns = 0
/** Each prefix sorts after the earlier ones, so that no listing passes over deleted keys. */
export const newPrefix = (): string => `t${Date.now()}-${String(turns++).padStart(4, '0')}-`

export const largeSet = (size: '1m' | '8m', largeKeys = LARGE_KEYS): KeySet => ({
  prefix: newPrefix(),
  keys: Math.round(largeKeys * SIZES[size].perLargeKey),
  bytes: SIZES[size].bytes,
})

function s3Work(size: keyof typeof SIZES): Work<Server> {
  const { bytes, reads } = SIZES[size]
  const isSmall = size === '4k'
  const row = (step: string): string => `s3-${size}-${step}`
  const rowsOf = (verb: Verb): string[] => (isSmall && (verb === 'put' || verb === 'get') ? [row(verb), `${row(verb)}-cpu`] : [row(verb)])
  return {
    rows: [...rowsOf('put'), ...reads.flatMap(rowsOf), row(isSmall ? 'delete' : 'get-first')],
    isHeavy: !isSmall,
    async run(side, { seconds, keys, largeKeys, wanted, keepSmall }) {
      const target = side.s3
      if (!target) return {}
      const set = size === '4k' ? { prefix: newPrefix(), keys, bytes } : largeSet(size, largeKeys)
      const figures: Record<string, Figure> = {}
      const measure = async (verb: Verb, duration = 0, name = row(verb)): Promise<void> => {
        const { result, cost } = await metered(side.pids, await prepareLoad(target, verb, set, duration))
        const perSecond = result.ops / result.seconds
        figures[name] = figure(size === '8m' ? perSecond * 8 : perSecond, result.ops, cost, side)
        if (cost.gateways > 0) figures[`${name}-cpu`] = { value: (cost.gateways * 1e6) / result.ops }
      }
      await measure('put')
      // The first read also fills the caches for the later reads.
      if (!isSmall && [row('get-first'), row('get')].some(wanted)) await measure('get', 0, row('get-first'))
      for (const verb of reads) if (rowsOf(verb).some(wanted)) await measure(verb, seconds)
      if (wanted(row('delete'))) await measure('delete')
      else if (!(keepSmall && isSmall)) await visit(target, 'delete', set)
      if (size === '8m') await collectGarbage(side)
      return figures
    },
  }
}

export const smallS3Work = s3Work('4k')
export const s3Works: readonly Work<Server>[] = [smallS3Work, s3Work('1m'), s3Work('8m')]
