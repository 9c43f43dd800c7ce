// `rados lssnap|mksnap|rmsnap|rollback|listsnaps`: the commands for pool snapshots and an object's clones.
import { type IoCtx, RadosError, type RadosIoCtx } from '../../librados/mod.ts'
import { wholeNumber } from '../common/globals.ts'
import type { CliIo } from '../common/io.ts'
import { json } from '../common/text.ts'
import type { Args, Verb } from './verb.ts'

const twoDigits = (n: number): string => String(n).padStart(2, '0')

async function listSnaps(io: IoCtx, oid: string, cli: CliIo): Promise<void> {
  const { clones, headExists } = await io.listSnaps(oid)
  const head = headExists ? (await io.stat(oid)).size : undefined
  if (cli.format !== 'plain') {
    const rows = clones.map(({ id, snaps, size, overlap }) => ({
      id,
      snapshots: snaps,
      size,
      overlaps: overlap.map(({ offset, length }) => ({ start: offset, length })),
    }))
    json(cli, { name: oid, clones: head === undefined ? rows : [...rows, { id: 'head', snapshots: [], size: head }] })
    return
  }
  const lines = clones.map(
    ({ id, snaps, size, overlap }) =>
      `${id}\t${[...snaps].reverse().join(',')}\t${size}\t[${overlap.map(({ offset, length }) => `${offset}~${length}`).join(',')}]`,
  )
  cli.out(`${[`${oid}:`, 'cloneid\tsnaps\tsize\toverlap', ...lines, ...(head === undefined ? [] : [`head\t-\t${head}`])].join('\n')}\n`)
}

function listPoolSnaps(io: RadosIoCtx, cli: CliIo): void {
  const snaps = io.snapList()
  if (cli.format !== 'plain') {
    json(
      cli,
      snaps.map(({ id, name, stamp }) => ({ id, name, stamp: stamp.toISOString() })),
    )
    return
  }
  const stampText = (at: Date): string => {
    const day = [at.getFullYear(), twoDigits(at.getMonth() + 1), twoDigits(at.getDate())].join('.')
    return `${day} ${[at.getHours(), at.getMinutes(), at.getSeconds()].map(twoDigits).join(':')}`
  }
  for (const { id, name, stamp } of snaps) cli.out(`${id}\t${name}\t${stampText(stamp)}\n`)
  cli.out(`${snaps.length} snaps\n`)
}

/** Accepts the name of a pool snapshot or the ID of a self-managed snapshot. */
async function rollback(io: RadosIoCtx, [oid = '', snap = '']: Args, cli: CliIo): Promise<void> {
  const isPools = io.snapList().some(({ name }) => name === snap)
  if (!isPools && !/^\d+$/.test(snap)) throw new RadosError('ENOENT', `pool ${io.poolName} has no snapshot '${snap}'`)
  await (isPools ? io.snapRollback(oid, snap) : io.rollback(oid, wholeNumber('rollback', snap, 0, 1, Number.MAX_SAFE_INTEGER)))
  if (isPools) cli.out(`rolled back pool ${io.poolName} to snapshot ${snap}\n`)
}

export const snapshotVerbs: Readonly<Record<string, Verb>> = {
  listsnaps: { args: [1, 1], run: (io, [oid = ''], cli) => listSnaps(io, oid, cli) },
  lssnap: { args: [0, 0], run: async (io, _args, cli) => listPoolSnaps(io, cli) },
  mksnap: {
    args: [1, 1],
    run: async (io, [name = ''], cli) => {
      await io.snapCreate(name)
      cli.out(`created pool ${io.poolName} snap ${name}\n`)
    },
  },
  rmsnap: {
    args: [1, 1],
    run: async (io, [name = ''], cli) => {
      await io.snapRemove(name)
      cli.out(`removed pool ${io.poolName} snap ${name}\n`)
    },
  },
  rollback: { args: [2, 2], run: rollback },
}
