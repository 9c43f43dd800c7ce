// A sync that really fails, on ext4 and XFS. The volume is thin, like an LVM thin volume or the sparse image of a virtual machine: its pool
// is full for a moment, although the file system has space. This confirms the model of the power-cut test (test/powercut/file.ts).
import { closeSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { BLOCK_BYTES, FIRST_LOG_BLOCK } from '../../src/store/block/layout.ts'
import { Server } from '../damage/server.ts'
import { Kind, readJournals } from '../powercut/journal.ts'
import { canRecord, prepareRecorder } from '../powercut/recording.ts'
import { end, hold } from '../support/hosts.ts'
import { program, run } from '../support/program.ts'
import { whyNoDisk } from '../support/small-disk.ts'

const MKFS = { ext4: 'mkfs.ext4 -q -b 4096 -E nodiscard,lazy_itable_init=0', xfs: 'mkfs.xfs -q -K -b size=4096 -l size=64m' } as const
/** The smallest XFS has 300 MiB. */
const VOLUME_MIB = 320
const BLOCK_FILE = 'disk/data/.sepiola/osd.0/block'
const OLD = Buffer.alloc(40 << 10, 'old ')
/** It is too large for the write-ahead log and too small to be staged, so the sync that fails is the sync of its commit. */
const NEW = Buffer.alloc(400 << 10, 'new ')
/** A new store has written zeros to its free blocks before the log. Its own small objects stay before these, and NEW reaches into them. */
const FREE_BLOCKS = { from: 64, to: FIRST_LOG_BLOCK }

async function whyNot(kind: keyof typeof MKFS): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return 'a loop device needs root'
  if (!(await canRecord())) return 'it needs Linux and a C compiler'
  if ((await run('sh', ['-c', `command -v mkfs.${kind} && command -v filefrag`])).code !== 0) return `it needs mkfs.${kind} and filefrag`
  return whyNoDisk(kind)
}

/** Returns the blocks of the volume under those of FREE_BLOCKS that hold only zeros. @param filefrag the list of the file's extents. */
function freeBlocksOnVolume(file: Buffer, filefrag: string): number[] {
  const isZero = (block: number): boolean => !file.subarray(block * BLOCK_BYTES, (block + 1) * BLOCK_BYTES).some((byte) => byte !== 0)
  const blocks: number[] = []
  for (const line of filefrag.split('\n').filter((one) => one.includes('..'))) {
    const [, first, last, physical] = (line.match(/\d+/g) ?? []).map(Number) as [number, number, number, number]
    for (let block = Math.max(first, FREE_BLOCKS.from); block <= last && block < FREE_BLOCKS.to; block++)
      if (isZero(block)) blocks.push(physical + block - first)
  }
  return blocks
}

function filesWithFailedSync(journals: string): string[] {
  const notes = readJournals(journals)
  for (const fd of new Set(notes.map(({ journal }) => journal))) closeSync(fd)
  return [...new Set(notes.filter(({ kind }) => kind === Kind.failedSync).map(({ path }) => path))]
}

test.for(['ext4', 'xfs'] as const)('an upload survives a sync that fails on %s, and a remount', async (kind, { skip, signal }) => {
  const why = await whyNot(kind)
  skip(why !== undefined, why)
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-thin-'))
  for (const name of ['pool', 'disk']) mkdirSync(join(folder, name))
  const namespace = await hold(['unshare', '--mount'])
  const inside = [`--mount=/proc/${namespace.pid}/ns/mnt`]
  const server = new Server(program, join(folder, 'disk/data'), signal)
  onTestFinished(async () => {
    await server.stop('SIGKILL')
    await end(namespace)
    rmSync(folder, { recursive: true })
  })
  const shell = async (script: string): Promise<string> => {
    const { code, stdout, stderr } = await run('nsenter', [...inside, 'sh', '-ec', `cd "$0"; ${script}`, folder])
    expect(code, `${script}: ${stderr}`).toBe(0)
    return stdout
  }
  const allocate = `fallocate -l ${VOLUME_MIB}M pool/image`
  const mount = 'mount -o loop pool/image disk'
  await shell(`mount -t tmpfs -o size=${VOLUME_MIB + 1}m tmpfs pool; ${allocate}; ${MKFS[kind]} pool/image; ${allocate}; ${mount}`)

  server.launcher = ['nsenter', ...inside]
  // The recorder only observes here. Direct I/O would make a write fail instead of the sync.
  server.env = { ...prepareRecorder(folder, join(folder, 'disk'), 0), SEPIOLA_DIRECT_IO: '' }
  expect(await server.start(), server.errors).toBe(true)
  await server.s3('PUT', '/files')
  expect((await server.s3('PUT', '/files/report', OLD)).status).toBe(200)

  // Only the blocks that the upload will get lack space in the pool, so no other write fails first.
  const extents = await shell(`filefrag -s -v -b${BLOCK_BYTES} ${BLOCK_FILE}`)
  const blocks = freeBlocksOnVolume(readFileSync(`/proc/${namespace.pid}/root${join(folder, BLOCK_FILE)}`), extents)
  await shell(
    `for block in ${blocks.join(' ')}; do fallocate --punch-hole -o $((block * ${BLOCK_BYTES})) -l ${BLOCK_BYTES} pool/image; done`,
  )
  await shell(`fallocate -l $(($(stat -f -c '%a * %S' pool))) pool/filler`)
  const upload = server.s3('PUT', '/files/report', NEW)
  await expect.poll(() => filesWithFailedSync(join(folder, 'journals')), { timeout: 60_000 }).toEqual([join(folder, BLOCK_FILE)])
  await shell('rm pool/filler')
  const { status } = await upload
  await expect.poll(async () => (await server.s3('PUT', '/files/later', 'later')).status, { timeout: 120_000 }).toBe(200)

  await server.stop('SIGTERM')
  await shell(`umount disk; ${mount}`)
  server.env = {}
  expect(await server.start(), server.errors).toBe(true)
  const { body } = await server.s3('GET', '/files/report')
  const found = body.equals(NEW) ? 'new' : body.equals(OLD) ? 'old' : `${body.length} other bytes`
  expect(status === 200 ? ['new'] : ['old', 'new']).toContain(found)
  expect(String((await server.s3('GET', '/files/later')).body)).toBe('later')
})
