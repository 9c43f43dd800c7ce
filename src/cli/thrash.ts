// `sepiola thrash`: faults on a cluster's real daemons under a checked load, and the verdict. Exit code 1 on any violation.
import { randomInt } from 'node:crypto'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { removeTemporaryCluster } from '../../cluster/internal.ts'
import { assertRunning, Cluster, hasCluster, readLayout, type ThrashVerdict, thrash } from '../../cluster/mod.ts'
import { SepiolaError } from '../base/mod.ts'
import { removeEmptyFolder } from '../env/node/mod.ts'
import { type Globals, parseFlags } from './common/globals.ts'
import { type CliIo, UsageError } from './common/io.ts'

export const thrashUsage = `sepiola thrash [--minutes 5] [--seed S] [--own] [--json]
    kills, pauses, separates, fills and slows the daemons of the cluster and damages bytes on one OSD's disk, while clients whose every answer is
    checked go on over librados and S3; then heals, waits for clean, deep-scrubs, reads back and prints a verdict. Exit 1 on any violation.
    Without a cluster in --dir, or with --own, it starts one of its own in a temporary directory and removes it afterwards.`

const flags = {
  minutes: { type: 'string' },
  seed: { type: 'string' },
  own: { type: 'boolean' },
  json: { type: 'boolean' },
} as const

export async function runThrash(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  const { values } = parseFlags(argv, flags, { min: 0, max: 0, usage: thrashUsage })
  const minutes = Number(values.minutes ?? '5')
  if (!(minutes > 0 && minutes <= 10_000)) throw new UsageError(`--minutes takes a number above 0, not '${values.minutes}'`)
  const seed = values.seed === undefined ? randomInt(1, 2 ** 31) : Number(values.seed)
  if (!Number.isSafeInteger(seed) || seed < 0) throw new UsageError(`--seed takes a whole number, not '${values.seed}'`)
  const isJson = values.json === true || globals.format !== 'plain'
  const onProgress = (text: string): void => {
    if (!isJson || io.interactive) io.err(text)
  }
  const options = { seconds: minutes * 60, seed, onProgress, signal: io.signal }
  const own = values.own === true || !hasCluster(globals.dir)
  if (own && values.own !== true && globals.dir !== './sepiola-data')
    throw new SepiolaError('ENOENT', `no cluster in ${globals.dir}: start one with 'sepiola up', or let thrash start its own with --own`)
  let verdict: ThrashVerdict
  if (own) {
    const parent = mkdtempSync(join(tmpdir(), 'sepiola-thrash-'))
    const dir = join(parent, 'cluster')
    let keep = true
    try {
      onProgress(`a cluster of its own in ${dir}`)
      const cluster = await Cluster.start({ mode: 'processes', dir, mons: 3, osds: 3, rgw: 1 })
      try {
        verdict = await thrash({ dir, layout: cluster.layout, ...options })
        keep = !verdict.ok
      } finally {
        await cluster.stop()
      }
    } finally {
      if (keep) io.err(`logs and data are kept in ${dir}`)
      else {
        removeTemporaryCluster(dir)
        removeEmptyFolder(parent)
      }
    }
  } else {
    const dir = resolve(globals.dir)
    const layout = readLayout(dir)
    await assertRunning(dir, layout)
    verdict = await thrash({ dir, layout, ...options })
  }
  io.out(isJson ? `${JSON.stringify(verdict, undefined, globals.format === 'json-pretty' ? 4 : 0)}\n` : `${report(verdict)}\n`)
  return verdict.ok ? 0 : 1
}

function report(v: ThrashVerdict): string {
  const stall = (door: 'rados' | 's3'): string => {
    const { ms, at, what } = v.longest_stall[door]
    return `${(ms / 1000).toFixed(2)} s (${what}, begun at ${at} s)`
  }
  const scrub = v.deep_scrub
    ? `deep scrub: ${v.deep_scrub.pgs} PGs, ${v.deep_scrub.inconsistent} inconsistent, ${v.deep_scrub.inconsistentAfterRepair} after repair`
    : 'deep scrub: not done'
  return [
    ...v.faults.map(({ at, seconds, what }) => `${at.toFixed(1).padStart(8)} s  for ${seconds.toFixed(1).padStart(5)} s  ${what}`),
    `operations: ${v.operations.rados} rados (${v.unknown.rados} of unknown outcome), ${v.operations.s3} s3 (${v.unknown.s3})`,
    `checked: ${v.histories_checked} histories, ${v.s3_objects_checked} S3 objects`,
    `longest stall: rados ${stall('rados')}`,
    `               s3    ${stall('s3')}`,
    `clean ${v.clean_after === null ? 'never' : `${v.clean_after} s after the last fault`}; ${scrub}; ${v.damaged_blocks} blocks damaged on purpose`,
    ...v.violations.map((what) => `VIOLATION ${what}`),
    v.ok ? `ok: no violation in ${v.seconds} s, ${v.faults.length} faults` : `FAILED: ${v.violations.length} violations`,
    `replay the choices with: sepiola thrash --minutes ${v.minutes} --seed ${v.seed}`,
  ].join('\n')
}
