// A generated table of file kind, fault, position and length on a real LevelDB. A run of up to 128 KiB of bad, stale or misplaced sectors in
// one file loses nothing. Larger damage loses nothing either, or the store is refused and stays exactly as it was.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { nodeKv } from '../../../src/env/node/kv.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { copyFolder, filesOf, flushLog, RecordWriter, readBack, stateOf } from '../../support/kv-folders.ts'
import { atLeast, sized } from '../../support/size.ts'

const SECTOR = 512
const PAGE = 4096
const LOG_BLOCK = 32 << 10
const GUARANTEED = 128 << 10

const root = fs.mkdtempSync(join(tmpdir(), 'sepiola-kv-runs-'))
let folders = 0
const newPath = (): string => join(root, String(folders++))

/** A repair writes a new file, which is another file even if it gets the same inode. */
const unreadable: { ino: number; birthtimeMs: number; from: number; to: number }[] = []
const { readSync } = fs
beforeAll(() => {
  const failing = (fd: number, into: Buffer, at: number, length: number, position: number): number => {
    const { ino, birthtimeMs } = fs.fstatSync(fd)
    const isHit = unreadable.some(
      (bad) => bad.ino === ino && bad.birthtimeMs === birthtimeMs && position < bad.to && bad.from < position + length,
    )
    if (isHit) throw Object.assign(new Error('EIO: injected'), { code: 'EIO' })
    return readSync(fd, into, at, length, position)
  }
  Object.assign(fs, { readSync: failing })
  syncBuiltinESMExports()
})
afterAll(() => {
  Object.assign(fs, { readSync })
  syncBuiltinESMExports()
  fs.rmSync(root, { recursive: true })
})

const STATES = ['young', 'closed', 'killed', 'killed after compactions'] as const
type State = (typeof STATES)[number]

interface Store {
  readonly path: string
  readonly model: ReadonlyMap<string, Buffer>
  /** Copies of the folder from earlier times. */
  readonly earlier: readonly string[]
}

/**
 * A young store has no table yet. The others have a large and a small table, and a manifest of several blocks. A killed store also has
 * tables without parity, and copies of logs that LevelDB has removed. Compactions have replaced the tables of its recovery point.
 * Every log has batches that span blocks.
 */
async function build(state: State, salt: number): Promise<Store> {
  const path = newPath()
  const writer = new RecordWriter(salt)
  const earlier: string[] = []
  const remember = (): void => void earlier.push(copyFolder(path, newPath()))
  for (const records of state === 'young' ? [] : [400, 8]) {
    const kv = await nodeKv.open(path)
    await writer.write(kv, 2, records)
    await kv.close()
    remember()
  }
  const kv = await nodeKv.open(path)
  for (let round = 0; round < (state === 'closed' || state === 'killed after compactions' ? 3 : 0); round++) {
    await writer.put(kv, [`long${round}`.padEnd(3000, 'x')], 100)
    await kv.compact?.({ gte: Uint8Array.of(0), lt: Uint8Array.of(255) })
    remember()
  }
  if (state !== 'young') {
    await writer.put(kv, ['longest'.padEnd(LOG_BLOCK, 'x')], 100)
    await flushLog(kv)
  }
  await writer.write(kv, 20, 2)
  remember()
  await writer.put(kv, ['large'], 7 * LOG_BLOCK)
  await writer.write(kv, 3, 40)
  remember()
  await writer.put(kv, ['last'], 3 * LOG_BLOCK)
  const killed = state.startsWith('killed') ? copyFolder(path, newPath()) : path
  await kv.close()
  return { path: killed, model: writer.model, earlier }
}

const KINDS: Readonly<Record<string, (name: string, size: number) => boolean>> = {
  CURRENT: (name) => name === 'CURRENT',
  manifest: (name) => name.startsWith('MANIFEST'),
  log: (name) => /^\d+\.log$/.test(name),
  'large table': (name, size) => /^\d+\.ldb$/.test(name) && size > GUARANTEED,
  'small table': (name, size) => /^\d+\.ldb$/.test(name) && size <= GUARANTEED,
  'recovery point': (name) => name.startsWith('recovery/MANIFEST'),
  'copy of a log': (name) => /^recovery.\d+\.log$/.test(name),
  'sums of the logs': (name) => name === 'recovery/000000.parity',
  parity: (name) => name.endsWith('.parity') && name !== 'recovery/000000.parity',
  'second name of a table': (name) => /^recovery.\d+\.ldb$/.test(name),
}

interface Run {
  readonly name: string
  readonly offset: number
  readonly length: number
}
interface Scene {
  readonly store: Store
  /** Another store with the same keys, sequence numbers and file sizes. */
  readonly twin: Store
  readonly random: SimRandom
}

const bytesOf = (path: string): Buffer => (fs.existsSync(path) ? fs.readFileSync(path) : Buffer.alloc(0))
/** A log's fragments stay valid only if they keep their place in a block. */
function elsewhere(file: Buffer, { offset }: Run, random: SimRandom): Buffer {
  const places = Array.from({ length: Math.ceil(file.length / LOG_BLOCK) }, (_, block) => block * LOG_BLOCK + (offset % LOG_BLOCK))
  const others = places.filter((at) => at !== offset && at < file.length)
  if (others.length > 0) return file.subarray(random.pick(others))
  const page = PAGE * random.below(Math.ceil(file.length / PAGE) || 1)
  return file.subarray(page === offset ? page + SECTOR : page)
}
/** Prefers a file of the same format. */
function anotherFile(path: string, { name }: Run, random: SimRandom): Buffer {
  const formatOf = (file: string): string => basename(file).replace(/\d+/, '')
  const others = filesOf(path).filter((other) => basename(other) !== basename(name) && !other.startsWith('LO'))
  const alike = others.filter((other) => formatOf(other) === formatOf(name))
  return bytesOf(join(path, random.pick(alike.length > 0 && random.chance(0.7) ? alike : others)))
}

/** Each returns what the run holds afterwards. Zeros follow if that is too short. */
const CONTENTS: Readonly<Record<string, (run: Run, scene: Scene) => Uint8Array>> = {
  zeros: () => new Uint8Array(),
  garbage: ({ length }, { random }) => random.bytes(length),
  stale: ({ name, offset }, { store, random }) => bytesOf(join(random.pick(store.earlier), name)).subarray(offset),
  'from the same file': (run, { store, random }) => elsewhere(bytesOf(join(store.path, run.name)), run, random),
  'from another file': (run, { store, random }) => anotherFile(store.path, run, random).subarray(run.offset % LOG_BLOCK),
  'from the same place of another store': ({ name, offset }, { twin }) => bytesOf(join(twin.path, name)).subarray(offset),
  'from the past of another store': ({ name, offset }, { twin, random }) => bytesOf(join(random.pick(twin.earlier), name)).subarray(offset),
  'from another place of another store': (run, { twin, random }) => elsewhere(bytesOf(join(twin.path, run.name)), run, random),
}
const FAULTS = [...Object.keys(CONTENTS), 'unreadable', 'truncated']

const POSITIONS: Readonly<Record<string, (size: number, length: number, random: SimRandom) => number>> = {
  start: () => 0,
  'block of a log': (size, _, random) => LOG_BLOCK * random.below(Math.ceil(size / LOG_BLOCK)),
  sector: (size, _, random) => SECTOR * random.below(Math.ceil(size / SECTOR)),
  end: (size, length) => Math.max(0, Math.ceil(size / PAGE) * PAGE - Math.max(length, PAGE)),
}

function inject(path: string, fault: string, run: Run, scene: Scene): void {
  const file = join(path, run.name)
  const stats = fs.statSync(file)
  const length = Math.min(run.length, stats.size - run.offset)
  if (fault === 'unreadable') unreadable.push({ ...stats, from: run.offset, to: run.offset + length })
  // A table and its second name are one file, so parity is all that can replace its end.
  else if (fault === 'truncated') fs.truncateSync(file, file.endsWith('.ldb') ? stats.size - length : run.offset)
  else {
    const bytes = Buffer.alloc(length)
    bytes.set(CONTENTS[fault]?.(run, scene).subarray(0, length) ?? [])
    fs.writeFileSync(file, Buffer.from(fs.readFileSync(file)).fill(bytes, run.offset, run.offset + length), { flag: 'r+' })
  }
}

/** The state of a folder on a disk whose sectors can all be read. */
function readableStateOf(path: string): string[] {
  const bad = unreadable.splice(0)
  const state = stateOf(path)
  unreadable.push(...bad)
  return state
}

/** Damages a copy of the store, and opens it. @returns 'whole', 'refused', or what went wrong. */
async function outcomeOf(scene: Scene, fault: string, runs: readonly Run[], isProtectedAfter = false): Promise<string> {
  const { path: original, model } = scene.store
  const path = copyFolder(original, newPath())
  try {
    for (const run of runs) inject(path, fault, run, scene)
    const before = readableStateOf(path)
    const outcome = await readBack(path, model).catch((error: Error & { code?: string }) => error)
    if (outcome instanceof Error) {
      if (outcome.code !== 'EIO') return `failed with ${outcome.message}`
      return String(readableStateOf(path)) === String(before) ? 'refused' : `changed, and refused with ${outcome.message}`
    }
    if (!outcome.isWhole) return 'opened with wrong records'
    if (!isProtectedAfter) return 'whole'
    fs.rmSync(join(path, 'CURRENT'))
    const { isWhole, repairs } = await readBack(path, model)
    return isWhole && repairs.length === 1 ? 'whole' : `later repaired ${repairs}`
  } finally {
    unreadable.length = 0
    fs.rmSync(path, { recursive: true })
  }
}

const sizeOf = ({ store }: Scene, name: string): number => fs.statSync(join(store.path, name)).size
const namesOf = (scene: Scene, kind: string): string[] =>
  filesOf(scene.store.path).filter((name) => sizeOf(scene, name) > 0 && KINDS[kind]?.(name, sizeOf(scene, name)))
/** The copy of a small log may end in a hole, in which damage would prove nothing. */
function runIn(scene: Scene, name: string, position: string, length: number): Run {
  const size = bytesOf(join(scene.store.path, name)).findLastIndex((byte) => byte !== 0) + 1
  return { name, offset: POSITIONS[position]?.(Math.max(1, size), length, scene.random) ?? 0, length }
}

describe.each(STATES)('a store that is %s', (state) => {
  let stores: Omit<Scene, 'random'>
  beforeAll(async () => {
    stores = { store: await build(state, 1), twin: await build(state, 2) }
  })
  const sceneOf = (purpose: string): Scene => ({ ...stores, random: new SimRandom(1, `${state} ${purpose}`) })

  test('has no file that the table leaves out', () => {
    const scene = sceneOf('kinds')
    const covered = Object.keys(KINDS).flatMap((kind) => namesOf(scene, kind))
    expect(
      filesOf(scene.store.path).filter((name) => !covered.includes(name) && !name.startsWith('LO') && sizeOf(scene, name) > 0),
    ).toEqual([])
  })

  const kinds = Object.keys(KINDS).filter((kind) => state !== 'young' || !/table|parity/.test(kind))
  test.each(kinds)('loses nothing to a run of up to 128 KiB in its %s', async (kind) => {
    const scene = sceneOf(kind)
    const names = namesOf(scene, kind)
    expect(names).not.toEqual([])
    const shapes = Object.keys(POSITIONS).flatMap((position) => [PAGE, LOG_BLOCK, GUARANTEED].map((length) => ({ position, length })))
    const wrong: string[] = []
    for (const fault of scene.random.shuffle([...FAULTS]).slice(0, sized({ long: 4, release: FAULTS.length }))) {
      for (const { position, length } of atLeast('release') ? shapes : [scene.random.pick(shapes)]) {
        const run = runIn(scene, scene.random.pick(names), position, length)
        const outcome = await outcomeOf(scene, fault, [run], atLeast('release'))
        if (outcome !== 'whole') wrong.push(`${fault} ${JSON.stringify(run)}: ${outcome}`)
      }
    }
    expect(wrong).toEqual([])
  })

  test('takes no valid block of its log or of the copy for the block that belongs there', async () => {
    const scene = sceneOf('blocks')
    const log = namesOf(scene, 'log').at(-1) as string
    const bytes = bytesOf(join(scene.store.path, log))
    // These blocks lie within one value, so that the batch stays well formed and keeps its sequence number.
    const middles = Array.from({ length: bytes.length / LOG_BLOCK }, (_, i) => i * LOG_BLOCK).filter((at) => bytes[at + 6] === 3)
    for (const name of [log, `recovery/${log}`]) {
      for (const offset of [middles[1], middles.at(-1)] as number[]) {
        const path = copyFolder(scene.store.path, newPath())
        const file = fs.readFileSync(join(path, name))
        file.copy(file, offset, middles[0], (middles[0] as number) + LOG_BLOCK)
        fs.writeFileSync(join(path, name), file)
        expect(await readBack(path, scene.store.model)).toEqual({ isWhole: true, repairs: [expect.stringContaining(join(path, name))] })
      }
    }
  })

  test('repairs its log from a page that begins with a valid batch of another place', async () => {
    const scene = sceneOf('page')
    const log = namesOf(scene, 'log').at(-1) as string
    for (const hasSums of [true, false]) {
      const path = copyFolder(scene.store.path, newPath())
      const file = fs.readFileSync(join(path, log))
      file.copy(file, 2 * LOG_BLOCK, 0, PAGE)
      fs.writeFileSync(join(path, log), file)
      if (!hasSums) fs.rmSync(join(path, 'recovery/000000.parity'), { force: true })
      expect(await readBack(path, scene.store.model)).toEqual({ isWhole: true, repairs: [`the log ${join(path, log)}`] })
    }
  })

  test('is refused if its log and the copy have both been emptied', async () => {
    const scene = sceneOf('emptied')
    const log = namesOf(scene, 'log').at(-1) as string
    const runs = [log, `recovery/${log}`].map((name) => ({ name, offset: 0, length: sizeOf(scene, name) }))
    expect(await outcomeOf(scene, 'truncated', runs)).toBe('refused')
  })

  test('is whole, or is refused and unchanged, after a run of 256 sectors, also across a file and what protects it', async () => {
    const scene = sceneOf('beyond')
    const log = namesOf(scene, 'log').at(-1) as string
    const [manifest, point] = ['manifest', 'recovery point'].flatMap((kind) => namesOf(scene, kind)) as [string, string]
    const tables = [...namesOf(scene, 'large table'), ...namesOf(scene, 'small table').slice(0, 1)]
    const groups = [
      [log, `recovery/${log}`],
      [log, point],
      [manifest, point],
      ['CURRENT', point],
      ...tables.flatMap((table) => [[table], [table, `recovery/${table.replace('.ldb', '.parity')}`]]),
    ]
    // Two files from the same place of another store are that store, and nothing can tell.
    const faults = FAULTS.filter((fault) => !/the (same place|past) of another/.test(fault))
    const outcomes: string[] = []
    for (const names of groups) {
      for (const fault of scene.random.shuffle([...faults]).slice(0, sized({ long: 2, release: faults.length }))) {
        for (const position of atLeast('release') ? Object.keys(POSITIONS) : [scene.random.pick(Object.keys(POSITIONS))]) {
          const runs = names.map((name) => runIn(scene, name, position, (256 * PAGE) / names.length))
          const outcome = await outcomeOf(scene, fault, runs)
          outcomes.push(['whole', 'refused'].includes(outcome) ? outcome : `${fault} ${JSON.stringify(runs)}: ${outcome}`)
        }
      }
    }
    expect(new Set(outcomes)).toEqual(new Set(['whole', 'refused']))
  })
})
