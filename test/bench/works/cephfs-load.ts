// A file system client that runs one operation at a time in its own process, with the libraries of one build:
//   DIST=FOLDER SEPIOLA_DIR=DIR cephfs-load.ts files|large NEW-DIRECTORY
// It prints `begin` before each step and {row, ops, seconds} after it. A quarter of each step runs first as an unreported warm-up.
// cephfs-load.py does the same on Ceph.
import type { FileSystem } from '../../../src/cephfs/mod.ts'

const cephfs: typeof import('../../../src/cephfs/mod.ts') = await import(`${process.env['DIST']}/cephfs.js`)
const { Rados }: typeof import('../../../src/librados/mod.ts') = await import(`${process.env['DIST']}/librados.js`)

const PIECES = 128
const [part, top] = process.argv.slice(2)
const dir = process.env['SEPIOLA_DIR'] as string

type Step = (row: string, count: number, action: (i: number) => Promise<unknown>) => Promise<void>

const warmUp: Step = async (_row, count, action) => {
  for (let i = 0; i < count / 4; i++) await action(i)
}
const measured: Step = async (row, count, action) => {
  process.stdout.write('begin\n')
  const began = performance.now()
  for (let i = 0; i < count; i++) await action(i)
  process.stdout.write(`${JSON.stringify({ row, ops: count, seconds: (performance.now() - began) / 1000 })}\n`)
}

async function files(fs: FileSystem, other: FileSystem, at: string, step: Step): Promise<void> {
  const small = Buffer.alloc(4096, 'x')
  await step('cephfs-create', 2000, async (i) => (await fs.open(`${at}/f${i}`, 'w', 0o644)).close())
  await step('cephfs-write', 300, async (i) => {
    const file = await fs.open(`${at}/w${i}`, 'w', 0o644)
    await file.write(small, 0, small.length, 0)
    await file.sync()
    await file.close()
  })
  await step('cephfs-stat', 2000, (i) => other.stat(`${at}/f${i}`))
  await step('cephfs-rename', 1000, (i) => fs.rename(`${at}/f${i}`, `${at}/g${i}`))
  await step('cephfs-unlink', 1000, (i) => fs.unlink(`${at}/g${i}`))
}

async function large(fs: FileSystem, other: FileSystem, at: string, step: Step): Promise<void> {
  const piece = Buffer.alloc(4 << 20, 'y')
  const written = await fs.open(`${at}/big`, 'w', 0o644)
  await step('cephfs-512m-write', PIECES, async (i) => {
    await written.write(piece, 0, piece.length, i * piece.length)
    if (i === PIECES - 1) await written.sync()
  })
  await written.close()
  const read = await other.open(`${at}/big`, 'r')
  await step('cephfs-512m-read', PIECES, (i) => read.read(piece, 0, piece.length, i * piece.length))
  await read.close()
}

await using rados = await Rados.connect({ dir })
await using fs = await cephfs.FileSystem.mount(rados)
await using otherRados = await Rados.connect({ dir })
await using other = await cephfs.FileSystem.mount(otherRados)
await fs.mkdir(top as string)
const work = part === 'files' ? files : large
for (const [name, step] of [['warm', warmUp] as const, ['measured', measured] as const]) {
  await fs.mkdir(`${top}/${name}`)
  await work(fs, other, `${top}/${name}`, step)
}
await fs.rm(top as string, { recursive: true })
