// What the disk alone achieves, measured by fio with direct I/O in the folder that holds the data of all sides.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run } from '../support/program.ts'
import { quietMachine } from './cpu.ts'
import type { DiskLoad } from './rows.ts'

const LARGE = ['--bs=4M', '--numjobs=4', '--size=64M']
const SYNCED = ['--rw=write', '--fdatasync=1', '--end_fsync=1']

const JOBS: Record<DiskLoad, readonly string[]> = {
  // Four writers, each of which syncs every 4 MiB.
  write: [...LARGE, ...SYNCED],
  read: [...LARGE, '--rw=read'],
  // The time to write and sync 4 KiB.
  sync: ['--bs=4k', '--size=2M', ...SYNCED],
}

/** @returns the result in the load's unit. */
export async function measureDisk(load: DiskLoad): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-bench-'))
  try {
    await quietMachine()
    const common = ['--name=disk', '--direct=1', '--ioengine=psync', '--group_reporting', '--output-format=json']
    const { code, stdout, stderr } = await run('fio', [...common, ...JOBS[load]], { cwd: folder })
    if (code !== 0) throw new Error(`fio failed in ${folder}: ${stderr || stdout}`)
    const [job] = JSON.parse(stdout.slice(stdout.indexOf('{'))).jobs as [Record<'read' | 'write', { iops: number; bw_bytes: number }>]
    return load === 'sync' ? 1000 / job.write.iops : job[load].bw_bytes / 2 ** 20
  } finally {
    rmSync(folder, { recursive: true })
  }
}
