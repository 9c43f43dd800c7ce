// `sepiola objectstore ...`: checks, lists, exports and expands the store of a stopped OSD.
import { isMonitorPath } from '../../cluster/provision/repair-monitor.ts'
import { parseSize, SepiolaError } from '../base/mod.ts'
import { type BlockStore, expandBlockStore, type ObjectKey, openBlockStore } from '../store/mod.ts'
import { type CliIo, UsageError } from './common/io.ts'
import { jsonText, permittedFolder, reportingRepairs, runFsckCommand } from './fsck.ts'

const objectstoreUsage = `usage: sepiola objectstore fsck DATA-DIR [--repair]
       sepiola objectstore list DATA-DIR [COLLECTION]
       sepiola objectstore export DATA-DIR [COLLECTION [NAME]] [-o FILE]
       sepiola objectstore expand DATA-DIR [--size SIZE]`
export const objectstoreHelp = `${objectstoreUsage}

Inspects or expands the store of a stopped OSD. DATA-DIR is the OSD's own directory, or its disk. fsck also accepts a monitor's directory,
a whole data directory, and the folder of a server.

  fsck        check all metadata and data
  list        list the objects, optionally of one collection (a PG ID, or meta)
  export      print objects as JSON lines, with values in base64
  expand      raise the OSD's capacity to what its file system now offers
  --repair    let fsck make the store usable again; it keeps every readable record and the damaged files, and counts and lists the losses
  -o FILE     let export write the data of the object NAME to a file
  --size SIZE let expand raise the capacity to this size instead, such as 500G

The exit code of fsck is 1 if any error remains, such as an object with damaged data. Otherwise it is 3 if a repair has lost objects or records,
or may have, and 0 if nothing is lost. With --format json, the field 'lost' has the counts 'objects', 'records' and 'damagedObjects'.
A repair is first tried on a copy of the metadata in TMPDIR. If it cannot succeed, it leaves the store unchanged.`

type Io = Pick<CliIo, 'out' | 'err' | 'writeFile' | 'format'>
const pageObjects = 256

/** @returns the exit code. @throws UsageError, SepiolaError. */
export async function runObjectstore(argv: readonly string[], io: Io): Promise<number> {
  const { words, repair, output, size } = parse(argv)
  const [verb, given, collection, name, ...more] = words
  const takes: Record<string, number> = { fsck: 2, list: 3, export: 4, expand: 2 }
  if (
    verb === undefined ||
    !Object.hasOwn(takes, verb) ||
    given === undefined ||
    more.length > 0 ||
    words.length > (takes[verb] as number)
  ) {
    throw new UsageError(`objectstore requires a subcommand (fsck, list, export or expand) and a data directory\n${objectstoreUsage}`)
  }
  if (verb !== 'fsck' && repair) throw new UsageError('--repair can be used only with fsck')
  if (output !== undefined && (verb !== 'export' || name === undefined))
    throw new UsageError('-o can be used only when exporting a single object')
  if (verb !== 'expand' && size !== undefined) throw new UsageError('--size can be used only with expand')
  if (verb === 'fsck') return runFsckCommand(given, repair, io)
  const path = permittedFolder(given)
  const env = reportingRepairs((what) => io.err(`warning: the store repaired ${what}`))
  if (await isMonitorPath(env, path))
    throw new SepiolaError('EINVAL', `${path} is a monitor's directory and contains no objects; only fsck can be used on it`)
  if (verb === 'expand') {
    const { fromBytes, toBytes } = await expandBlockStore(env, path, size)
    const text = toBytes > fromBytes ? `expanded from ${fromBytes} to ${toBytes} bytes` : `the capacity remains ${fromBytes} bytes`
    io.out(io.format === 'plain' ? `${text}\n` : jsonText({ from_bytes: fromBytes, to_bytes: toBytes }, io))
    return 0
  }
  const store = await openBlockStore(env, path)
  try {
    const collections = collection === undefined ? await store.listCollections() : [collection]
    if (verb === 'list') await list(store, collections, io)
    else if (output !== undefined) await exportData(store, collection as string, name as string, output, io)
    else await exportObjects(store, collections, name, io)
  } finally {
    await store.close()
  }
  return 0
}

function parse(argv: readonly string[]): { words: string[]; repair: boolean; output: string | undefined; size: number | undefined } {
  const words: string[] = []
  let repair = false
  let output: string | undefined
  let size: number | undefined
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i] as string
    if (word === '--repair') repair = true
    else if (word === '--size') size = parseSize(word, argv[++i] ?? '', 'B')
    else if (word === '-o' || word === '--file') {
      output = argv[++i]
      if (output === undefined) throw new UsageError(`${word} requires a file name`)
    } else if (word.startsWith('-') && word !== '-') throw new UsageError(`unknown option '${word}'\n${objectstoreUsage}`)
    else words.push(word)
  }
  return { words, repair, output, size }
}

async function* objectsOf(store: BlockStore, cid: string): AsyncGenerator<ObjectKey> {
  for (let after: ObjectKey | undefined; ; ) {
    const { objects, end } = await store.listObjects(cid, { after, max: pageObjects })
    yield* objects
    if (end) return
    after = objects[objects.length - 1]
  }
}

interface Line {
  collection: string
  name: string
  namespace: string
  snap: number | 'head'
  hash: number
}
const line = (collection: string, { name, namespace, snap, hash }: ObjectKey): Line => ({
  collection,
  name,
  namespace,
  snap: snap === 0 ? 'head' : snap,
  hash,
})

async function list(store: BlockStore, collections: readonly string[], io: Io): Promise<void> {
  const all: (Line & { size: number | null; error?: string })[] = []
  for (const cid of collections) {
    for await (const oid of objectsOf(store, cid)) {
      const size = await store.stat(cid, oid).catch(toError)
      const entry: (typeof all)[number] =
        size instanceof Error ? { ...line(cid, oid), size: null, error: size.message } : { ...line(cid, oid), size: size?.size ?? null }
      if (io.format !== 'plain') all.push(entry)
      else io.out(`${cid}\t${oid.namespace}\t${oid.name}\t${entry.snap}\t${entry.error ?? entry.size}\n`)
    }
  }
  if (io.format !== 'plain') io.out(jsonText(all, io))
}

const toError = (error: unknown): SepiolaError => {
  if (error instanceof SepiolaError) return error
  throw error
}
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64')

/** Prints one line of JSON per object. If an object cannot be read, its line has an `error` field and the export continues. */
async function exportObjects(store: BlockStore, collections: readonly string[], name: string | undefined, io: Io): Promise<void> {
  let found = false
  for (const cid of collections) {
    for await (const oid of objectsOf(store, cid)) {
      if (name !== undefined && oid.name !== name) continue
      found = true
      const whole = await contentOf(store, cid, oid).catch((error: unknown) => ({ error: toError(error).message }))
      io.out(`${JSON.stringify({ ...line(cid, oid), ...whole })}\n`)
    }
  }
  if (name !== undefined && !found) throw new SepiolaError('ENOENT', `object ${name} does not exist in ${collections.join(', ')}`)
}

async function contentOf(store: BlockStore, cid: string, oid: ObjectKey): Promise<object> {
  const size = (await store.stat(cid, oid))?.size ?? 0
  const attrs = Object.fromEntries([...(await store.getAttrs(cid, oid))].map(([name, value]) => [name, base64(value)]))
  const omap: [string, string][] = []
  for (let after: string | undefined; ; ) {
    const { pairs, more } = await store.omapRange(cid, oid, { after, max: 1000 })
    for (const [key, value] of pairs) omap.push([key, base64(value)])
    if (!more) break
    after = pairs[pairs.length - 1]?.[0]
  }
  const header = await store.omapHeader(cid, oid)
  const data = base64(await store.read(cid, oid, 0, size))
  return { size, attrs, omap_header: header ? base64(header) : null, omap, data }
}

async function exportData(store: BlockStore, cid: string, name: string, output: string, io: Io): Promise<void> {
  let best: ObjectKey | undefined
  for await (const oid of objectsOf(store, cid)) if (oid.name === name && (best === undefined || oid.snap === 0)) best = oid
  if (!best) throw new SepiolaError('ENOENT', `object ${name} does not exist in ${cid}`)
  const size = (await store.stat(cid, best))?.size ?? 0
  await io.writeFile(output, await store.read(cid, best, 0, size))
}
