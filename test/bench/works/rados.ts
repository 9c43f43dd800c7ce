// Runs Ceph's and Sepiola's `rados bench`, which accept the same flags and print the same summary.
import { metered } from '../cpu.ts'
import { byCephPrograms, type Side, tool } from '../sides/side.ts'
import { type Figure, figure, type Work } from './work.ts'

/** Writes of 4 MiB fill disks of a few GiB. */
const LARGE_SECONDS_MAX = 8

export interface BenchSummary {
  readonly ops: number
  readonly opsPerSecond: number
  readonly mibPerSecond: number
  readonly latencyMs: number
}

export async function radosBench(
  side: Side,
  seconds: number,
  mode: 'write' | 'rand' | 'seq',
  flags: readonly string[],
): Promise<BenchSummary> {
  return summaryOf(await tool(side, 'rados', '-p', 'bench', 'bench', String(seconds), mode, ...flags), side.name)
}

export function summaryOf(text: string, client: string): BenchSummary {
  const number = (name: RegExp): number => {
    const found = Number(name.exec(text)?.[1])
    if (!(found > 0)) throw new Error(`${client}: rados bench printed no ${name.source}: ${text}`)
    return found
  }
  const ops = number(/Total (?:writes|reads) made:\s+([\d.]+)/)
  return {
    ops,
    opsPerSecond: ops / number(/Total time run:\s+([\d.]+)/),
    mibPerSecond: number(/Bandwidth \(MB\/sec\):\s+([\d.]+)/),
    latencyMs: number(/Average Latency\(s\):\s+([\d.]+)/) * 1000,
  }
}

export const cleanUp = (side: Side): Promise<unknown> => tool(side, 'rados', '-p', 'bench', 'cleanup')

/** `client`: 'rados' is each side's own program, 'stock' is Ceph's on both. */
function radosWork(size: '4k' | '64k' | '4m', inFlight: 1 | 16, client: 'rados' | 'stock' = 'rados'): Work {
  const bytes = { '4k': 4096, '64k': 65_536, '4m': 4 << 20 }[size]
  const row = (kind: 'write' | 'read'): string => `${client}-${size}-${kind}${inFlight === 1 ? '-1' : ''}`
  const cpuRow = `${row('write')}-cpu`
  const tellsCpu = client === 'rados' && inFlight === 16 && size !== '64k'
  const headline = ({ opsPerSecond, mibPerSecond, latencyMs }: BenchSummary): number =>
    inFlight === 1 ? latencyMs : size === '4m' ? mibPerSecond : opsPerSecond
  return {
    rows: [row('write'), ...(tellsCpu ? [cpuRow] : []), row('read')],
    isHeavy: size === '4m',
    async run(cluster, { seconds, wanted, keepSmall }) {
      const side = client === 'stock' ? byCephPrograms(cluster) : cluster
      const duration = size === '4m' ? Math.min(seconds, LARGE_SECONDS_MAX) : seconds
      const figures: Record<string, Figure> = {}
      const measure = async (name: string, mode: 'write' | 'rand' | 'seq', ...flags: string[]): Promise<void> => {
        const { result, cost } = await metered(side.pids, () => radosBench(side, duration, mode, ['-t', String(inFlight), ...flags]))
        figures[name] = figure(headline(result), result.ops, cost, side)
      }
      await measure(row('write'), 'write', '-b', String(bytes), '--no-cleanup')
      const { osdUs } = figures[row('write')] as Figure
      if (osdUs !== undefined && tellsCpu) figures[cpuRow] = { value: size === '4m' ? osdUs / 1000 : osdUs }
      if (wanted(row('read'))) await measure(row('read'), size === '4m' ? 'seq' : 'rand')
      if (!(keepSmall && size === '4k')) await cleanUp(side)
      return figures
    },
  }
}

export const radosWorks: readonly Work[] = [radosWork('4k', 16), radosWork('4k', 1), radosWork('64k', 16), radosWork('4m', 16)]
export const stockWorks: readonly Work[] = [radosWork('4k', 16, 'stock'), radosWork('4m', 16, 'stock')]
