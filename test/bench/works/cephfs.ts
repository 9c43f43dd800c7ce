// Measures one client on Sepiola's file system and on Ceph's. A program for each runs the same steps and reports when each begins and ends.
// The rows that begin with `stock-` run the same libcephfs program on both.
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { run, spawn } from '../../support/program.ts'
import { type Cost, counting, quietMachine } from '../cpu.ts'
import type { Side } from '../sides/side.ts'
import { type Figure, figure, type Work } from './work.ts'

const PIECE_MIB = 4
const ROWS = {
  files: ['cephfs-create', 'cephfs-write', 'cephfs-stat', 'cephfs-rename', 'cephfs-unlink'],
  untar: ['cephfs-untar'],
  large: ['cephfs-512m-write', 'cephfs-512m-read'],
}

/** The Python that has libcephfs may not be the first one there is. */
async function python(): Promise<string | undefined> {
  for (const command of ['python3', '/usr/bin/python3']) if ((await run(command, ['-c', 'import cephfs'])).code === 0) return command
  process.stderr.write('libcephfs is not measured: there is no python3 with the module cephfs\n')
  return undefined
}

async function client(side: Side, isStock: boolean): Promise<{ command: string; script: string; env: NodeJS.ProcessEnv } | undefined> {
  if (side.dist && !isStock) return { command: process.execPath, script: 'cephfs-load.ts', env: { SEPIOLA_DIR: side.at, DIST: side.dist } }
  const command = await python()
  return command === undefined ? undefined : { command, script: 'cephfs-load.py', env: { CEPH_CONF: side.cephConf } }
}

let turn = 0

function fileWork(part: keyof typeof ROWS, prefix: '' | 'stock-'): Work {
  return {
    rows: ROWS[part].map((row) => prefix + row),
    isHeavy: part === 'large',
    async run(side) {
      if (!side.hasFileSystem) return {}
      const program = await client(side, prefix !== '')
      if (!program) return {}
      await quietMachine()
      const args = [join(import.meta.dirname, program.script), part, `/bench-${process.pid}-${turn++}`]
      const child = spawn(program.command, args, { env: { ...process.env, ...program.env }, stdio: ['ignore', 'pipe', 'inherit'] })
      const ended = once(child, 'exit')
      const figures: Record<string, Figure> = {}
      let costs: (() => Cost) | undefined
      for await (const line of createInterface({ input: child.stdout })) {
        if (line === 'begin') costs = counting(side.pids, child.pid)
        else if (costs) {
          const { row, ops, seconds } = JSON.parse(line) as { row: string; ops: number; seconds: number }
          figures[prefix + row] = figure(((part === 'large' ? PIECE_MIB : 1) * ops) / seconds, ops, costs(), side)
        }
      }
      const [code] = (await ended) as [number | null]
      if (code !== 0) throw new Error(`${side.name}: ${program.script} ${part} ended with ${code}`)
      return figures
    },
  }
}

export const cephfsWorks: readonly Work[] = [
  fileWork('files', ''),
  fileWork('files', 'stock-'),
  fileWork('untar', 'stock-'),
  fileWork('large', ''),
  fileWork('large', 'stock-'),
]
