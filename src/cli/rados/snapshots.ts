import { type IoCtx, RadosError, type RadosIoCtx } from '../../librados/mod.ts'
import { wholeNumber } from '../common/globals.ts'
import type { CliIo } from '../common/io.ts'
import { json } from '../common/text.ts'
import { OBJ, poolCommand } from './command.ts'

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
async function rollback(io: RadosIoCtx, oid: string, snap: string, cli: CliIo): Promise<void> {
  const isPools = io.snapList().some(({ name }) => name === snap)
  if (!isPools && !/^\d+$/.test(snap)) throw new RadosError('ENOENT', `pool ${io.poolName} has no snapshot '${snap}'`)
  await (isPools ? io.snapRollback(oid, snap) : io.rollback(oid, wholeNumber('rollback', snap, 0, 1, Number.MAX_SAFE_INTEGER)))
  if (isPools) cli.out(`rolled back pool ${io.poolName} to snapshot ${snap}\n`)
}

const SNAP = 'the snapshot name'

export const SNAPSHOT_COMMANDS = [
  poolCommand({
    name: 'listsnaps',
    summary: 'Lists the old versions (clones) of an object, with their snapshots and the bytes that each shares with the next.',
    arguments: { OBJ },
    run: ({ pool, args: [oid = ''], io }) => listSnaps(pool, oid, io),
  }),
  poolCommand({
    name: 'mksnap',
    summary: 'Creates a pool snapshot.',
    arguments: { SNAP },
    async run({ pool, args: [name = ''], io }) {
      await pool.snapCreate(name)
      io.out(`created pool ${pool.poolName} snap ${name}\n`)
    },
  }),
  poolCommand({
    name: 'rmsnap',
    summary: 'Removes a pool snapshot.',
    arguments: { SNAP },
    async run({ pool, args: [name = ''], io }) {
      await pool.snapRemove(name)
      io.out(`removed pool ${pool.poolName} snap ${name}\n`)
    },
  }),
  poolCommand({
    name: 'lssnap',
    summary: 'Lists the pool snapshots.',
    run: async ({ pool, io }) => listPoolSnaps(pool, io),
  }),
  poolCommand({
    name: 'rollback',
    summary: 'Rolls an object back to a snapshot.',
    arguments: { OBJ, SNAP: 'the name of a pool snapshot, or the ID of a self-managed snapshot' },
    run: ({ pool, args: [oid = '', snap = ''], io }) => rollback(pool, oid, snap, io),
  }),
]
