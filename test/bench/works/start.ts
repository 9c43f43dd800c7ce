// Measures the start of an embedded cluster, from nothing to HEALTH_OK.
import { join } from 'node:path'
import { root, run } from '../../support/program.ts'
import { quietMachine } from '../cpu.ts'
import type { Work } from './work.ts'

/** A program that embeds a cluster, with 3 monitors as `sepiola up` has them. Prints the milliseconds since its process began. */
const EMBEDDED = `
const { Cluster } = await import(process.argv[1])
const cluster = await Cluster.start({ mons: 3, osds: 3, mds: 1 })
process.stdout.write(String(performance.now()))
await cluster.stop()`

export const embeddedStartWork: Work = {
  rows: ['start-inline'],
  async run() {
    await quietMachine()
    const { code, stdout, stderr } = await run(process.execPath, ['--input-type=module', '-e', EMBEDDED, join(root, 'dist', 'cluster.js')])
    if (code !== 0) throw new Error(`an embedded cluster does not start: ${stderr}`)
    return { 'start-inline': { value: Number(stdout) / 1000 } }
  },
}
