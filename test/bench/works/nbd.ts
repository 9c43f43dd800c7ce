// Measures an image by fio, over NBD from `sepiola rbd serve`.
import { createImages, MIB, ServeProcess } from '../../support/nbd-serve.ts'
import { hasProgram, run } from '../../support/program.ts'
import { quietMachine } from '../cpu.ts'
import { withOwnCluster } from '../sides/sepiola-cluster.ts'
import type { Figure, Work } from './work.ts'

const IMAGE_BYTES = 512 * MIB
// The sequential write comes first: it fills the image that the others work on.
const loads = [
  { row: 'nbd-4m-write', rw: 'write', bytes: 4 * MIB },
  { row: 'nbd-4m-read', rw: 'read', bytes: 4 * MIB },
  { row: 'nbd-4k-write', rw: 'randwrite', bytes: 4096 },
  { row: 'nbd-4k-read', rw: 'randread', bytes: 4096 },
] as const

async function fio(uri: string, { rw, bytes }: (typeof loads)[number], seconds: number): Promise<Figure> {
  const job = ['--name=bench', '--ioengine=nbd', `--uri=${uri}`, `--rw=${rw}`, `--bs=${bytes}`, '--iodepth=16']
  const time = [`--size=${IMAGE_BYTES}`, '--time_based', `--runtime=${seconds}`, '--output-format=json']
  const { code, stdout, stderr } = await run('fio', [...job, ...time], { timeoutMs: (seconds + 60) * 1000 })
  if (code !== 0) throw new Error(`fio failed: ${stderr || stdout}`)
  const { jobs } = JSON.parse(stdout.slice(stdout.indexOf('{'))) as {
    jobs: Record<'read' | 'write', { iops: number; bw_bytes: number }>[]
  }
  const result = jobs[0]?.[rw.endsWith('read') ? 'read' : 'write']
  if (!result) throw new Error('fio told no figures')
  return { value: bytes >= MIB ? result.bw_bytes / MIB : result.iops }
}

export const nbdWork: Work = {
  rows: loads.map(({ row }) => row),
  async run(_, { seconds }) {
    if (!(await hasProgram('fio'))) {
      process.stderr.write('images over NBD are not measured: there is no fio\n')
      return {}
    }
    return withOwnCluster([], async (cluster) => {
      await createImages(cluster, { bench: IMAGE_BYTES })
      const server = await ServeProcess.start(cluster, ['rbd/bench', '--port', '0'])
      try {
        const figures: Record<string, Figure> = {}
        for (const load of loads) {
          await quietMachine()
          figures[load.row] = await fio(server.uri('rbd/bench'), load, seconds)
        }
        return figures
      } finally {
        await server.stop()
      }
    })
  },
}
