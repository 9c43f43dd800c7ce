// Runs Ceph's and Sepiola's `rbd bench`, which accept the same flags and print the same summary. It is limited by bytes, not by time.
import { MIB } from '../../support/nbd-serve.ts'
import { metered } from '../cpu.ts'
import { type Side, tool } from '../sides/side.ts'
import { type Figure, figure, type Work } from './work.ts'

const IMAGE_MIB = 512
const IN_FLIGHT = 16
/** What Ceph does in a second on two cores, about. */
const SMALL_WRITES_PER_SECOND = 1250
const SMALL_READS_PER_SECOND = 8000

interface Load {
  readonly row: string
  readonly type: 'write' | 'read'
  readonly bytes: number
  readonly total: (seconds: number) => number
}
const writeAll: Load = { row: 'rbd-4m-write', type: 'write', bytes: 4 * MIB, total: () => IMAGE_MIB * MIB }
// In this order: the sequential write fills the image that the others work on.
const others: readonly Load[] = [
  { row: 'rbd-4m-read', type: 'read', bytes: 4 * MIB, total: () => 2 * IMAGE_MIB * MIB },
  { row: 'rbd-4k-write', type: 'write', bytes: 4096, total: (seconds) => seconds * SMALL_WRITES_PER_SECOND * 4096 },
  { row: 'rbd-4k-read', type: 'read', bytes: 4096, total: (seconds) => seconds * SMALL_READS_PER_SECOND * 4096 },
]

async function measure(side: Side, image: string, { row, type, bytes, total }: Load, seconds: number): Promise<Figure> {
  const pattern = bytes >= MIB ? 'seq' : 'rand'
  const amounts = ['--io-size', String(bytes), '--io-threads', String(IN_FLIGHT), '--io-total', String(total(seconds))]
  // Only so is a write durable when Ceph's client counts it, as it is with ours.
  const uncached = side.name === 'ceph' && row === 'rbd-4k-write' ? ['--rbd-cache=false'] : []
  const { result, cost } = await metered(side.pids, () =>
    tool(side, 'rbd', 'bench', '--io-type', type, '--io-pattern', pattern, ...amounts, ...uncached, image),
  )
  const perSecond = Number(/ops\/sec:\s*([\d.]+)/.exec(result)?.[1])
  if (!(perSecond > 0)) throw new Error(`${side.name}: rbd bench told no ops/sec: ${result}`)
  return figure(pattern === 'seq' ? (perSecond * bytes) / MIB : perSecond, total(seconds) / bytes, cost, side)
}

export const rbdWork: Work = {
  rows: [writeAll, ...others].map(({ row }) => row),
  isHeavy: true,
  async run(side, { seconds, wanted }) {
    const pools = JSON.parse(await tool(side, 'ceph', 'osd', 'pool', 'ls', '--format', 'json')) as string[]
    if (!pools.includes('rbd')) await tool(side, 'ceph', 'osd', 'pool', 'create', 'rbd', '32')
    const image = `rbd/bench-${process.pid}`
    await tool(side, 'rbd', 'create', '--size', String(IMAGE_MIB), image)
    try {
      const figures: Record<string, Figure> = { [writeAll.row]: await measure(side, image, writeAll, seconds) }
      for (const load of others) if (wanted(load.row)) figures[load.row] = await measure(side, image, load, seconds)
      return figures
    } finally {
      await tool(side, 'rbd', 'rm', image)
    }
  },
}
