// Every small file of a data directory survives every kind of damage, and no deliberate change is mistaken for damage or lost.
import fs, {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { basename, join, relative } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { objectstoreTool } from '../../../src/cli/objectstore.ts'
import { copyPathOf, keptPathOf } from '../../../src/datadir/copies/names.ts'
import { readSmallFile, SMALL_FILES } from '../../../src/datadir/copies/small-files.ts'
import { hasCluster, paths, readLayout, writeLayout } from '../../../src/datadir/layout.ts'
import { protectFiles, repairFiles } from '../../../src/datadir/repair-files.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { sessionOf } from '../../support/cli-session.ts'

const parent = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
const dir = join(parent, 'cluster')
const random = new SimRandom(1)
const OPTIONS = { dir, mons: 1, osds: 1, rgw: 1, store: 'block', tls: true, s3Tls: true } as const

/** The files that have no copy: stores protect themselves, and the others hold nothing that outlives a run. */
const isUncopied = (name: string): boolean => /^(run|log)\/|\/(db|store\.db)\/|\/(block|reserve|lock)$/.test(name)
const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true }).flatMap((entry) =>
    entry.isFile() ? [relative(folder, join(entry.parentPath, entry.name))] : [],
  )
/** The path and the content of each small file. */
const originals = new Map<string, Buffer>()

beforeAll(async () => {
  await using cluster = await Cluster.start(OPTIONS)
  await using rados = await cluster.connect()
  await rados.createPool('data')
  await (await rados.openPool('data')).writeFull('kept', Buffer.from('the data'))
  mkdirSync(join(dir, 'sftp'))
  const json = '{\n  "formatVersion": 1,\n  "disks": [],\n  "replacing": [],\n  "monHosts": []\n}\n'
  const added = { 'disks.json': json, 'dashboard.json': json, 'osd.0/directory.path': `${dir}\n`, 'sftp/password': '0123456789abcdef\n' }
  for (const [name, text] of Object.entries(added)) writeFileSync(join(dir, name), text, { mode: 0o600 })
  writeFileSync(paths.cephConf(dir), '[client]\nrbd cache = false\n', { flag: 'a' })
  repair()
  for (const name of filesIn(dir)) {
    if (!isUncopied(name) && !name.endsWith(copyPathOf('')) && !name.endsWith(keptPathOf('')))
      originals.set(join(dir, name), readFileSync(join(dir, name)))
  }
})
afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})
afterAll(() => rmSync(parent, { recursive: true, force: true }))

function repair(folder = dir): string[] {
  const reports: string[] = []
  for (const step of [repairFiles, protectFiles]) step(folder, (text) => reports.push(text))
  return reports
}

/** Reads of the file fail until it is replaced, as those of a bad sector do. */
function makeUnreadable(path: string): void {
  const identityOf = (file: string | number): string => {
    const { ino, birthtimeNs } = typeof file === 'number' ? fs.fstatSync(file, { bigint: true }) : statSync(file, { bigint: true })
    return `${ino} ${birthtimeNs}`
  }
  const bad = identityOf(path)
  const spy = vi.spyOn(fs, 'readFileSync')
  const read = spy.getMockImplementation() ?? realRead
  spy.mockImplementation(((file: string, options: never) => {
    if (identityOf(file) === bad) throw Object.assign(new Error('EIO: i/o error, read'), { code: 'EIO' })
    return read(file, options)
  }) as typeof realRead)
  syncBuiltinESMExports()
}
const realRead = fs.readFileSync

const rewriting = (change: (bytes: Buffer) => Uint8Array) => (path: string) => writeFileSync(path, change(realRead(path)))
const flipped = (bytes: Buffer, bit: number): Uint8Array =>
  Buffer.from(bytes).map((byte, i) => (i === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte))
const DAMAGE: Readonly<Record<string, (path: string) => void>> = {
  garbage: rewriting((bytes) => random.bytes(bytes.length)),
  'a whole sector of garbage': rewriting(() => random.bytes(4096)),
  zeros: rewriting((bytes) => Buffer.from(bytes).fill(0, 0, Math.min(512, bytes.length))),
  'a flipped bit': rewriting((bytes) => flipped(bytes, (bytes.length - 3) * 8)),
  'an inverted byte': rewriting((bytes) => Buffer.from(bytes).map((byte, i) => (i === bytes.length >> 1 ? ~byte : byte))),
  'a read error': makeUnreadable,
  truncation: rewriting((bytes) => bytes.subarray(0, 7)),
  'truncation to nothing': rewriting(() => new Uint8Array(0)),
  deletion: (path) => rmSync(path),
}
/** Deleting these files is the way to reset them. */
const isReset = (path: string, kind: string): boolean => kind === 'deletion' && ['dashboard.json', 'password'].includes(basename(path))

test('every small file has a private copy', () => {
  expect(originals.size).toBeGreaterThan(20)
  for (const path of originals.keys()) {
    expect(SMALL_FILES.has(basename(path)), path).toBe(true)
    expect(statSync(copyPathOf(path)).mode & 0o777).toBe(0o600)
  }
})

test('a copy that cannot be written is reported at each start, until it has been written', () => {
  const copy = copyPathOf(paths.keyring(dir))
  rmSync(copy)
  mkdirSync(copy)
  for (let start = 0; start < 2; start++) expect(repair()).toEqual([expect.stringMatching(/keyring has no copy .*EISDIR/)])
  rmSync(copy, { recursive: true })
  expect([repair(), statSync(copy).isFile()]).toEqual([[], true])
})

describe.each(Object.entries(DAMAGE))('%s', (kind, damage) => {
  const victims = (): [string, Buffer][] => [...originals].filter(([path]) => !isReset(path, kind))

  test('in any file is hidden from readers, and is repaired and reported once', () => {
    for (const [path, content] of victims()) {
      damage(path)
      expect(readSmallFile(path), path).toEqual(content)
      expect(repair(), path).toEqual([expect.stringContaining(`${path} `)])
      expect([readFileSync(path), statSync(path).mode & 0o777], path).toEqual([content, 0o600])
      expect(repair(), path).toEqual([])
    }
  })

  test('in any copy leaves the file as it is, and the file is protected again', () => {
    for (const [path] of originals) damage(copyPathOf(path))
    repair()
    vi.restoreAllMocks()
    syncBuiltinESMExports()
    for (const [path, content] of originals) {
      expect(readFileSync(path), path).toEqual(content)
      writeFileSync(path, '')
      expect(readSmallFile(path), path).toEqual(content)
    }
    repair()
  })

  test('in the files, the locks and the run files does not keep the cluster from starting', async () => {
    const left = ['starting', 'run/inline.lock', 'osd.0/lock'].map((name) => [name, '4194999 1 boot:1 1:1 nonce\n'] as const)
    const pids = ['owner', 'mon.a', 'osd.0'].map((name) => [`run/${name}.json`, '{"pid":4194999,"startTime":"1","lock":"inline"}'] as const)
    for (const [name, text] of [...left, ...pids, ['log/osd.0.log', '{"level":30}\n'] as const]) {
      writeFileSync(join(dir, name), text)
      damage(join(dir, name))
    }
    // A CA's files count as removed on purpose if the certificate is gone too.
    const damaged = victims().filter(([path]) => kind !== 'deletion' || !['ca-key.pem', 's3-ca.pem'].includes(basename(path)))
    for (const [path] of damaged) damage(path)
    const warnings: string[] = []
    await using cluster = await Cluster.start({ dir, onWarning: (text) => warnings.push(text) })
    await using rados = await cluster.connect()
    expect(Buffer.from(await (await rados.openPool('data')).read('kept')).toString()).toBe('the data')
    expect(warnings.filter((text) => text.includes('repaired from its copy'))).toHaveLength(damaged.length)
    for (const [path, content] of originals) expect(readFileSync(path), path).toEqual(content)
  })
})

test('no single bit of cluster.json or a keyring can flip unnoticed, also in a copy of the directory', () => {
  const copy = join(parent, 'flipped')
  cpSync(dir, copy, { recursive: true, filter: (path) => !isUncopied(relative(dir, path)) })
  for (const path of [paths.layout(dir), paths.keyring(copy)]) {
    const content = readFileSync(path)
    const fd = fs.openSync(path, 'r+')
    for (let bit = 0; bit < content.length * 8; bit++) {
      fs.writeSync(fd, flipped(content, bit), 0, content.length, 0)
      if (!readSmallFile(path).equals(content)) expect.fail(`bit ${bit} of ${path} was adopted`)
    }
    fs.writeSync(fd, content, 0, content.length, 0)
    fs.closeSync(fd)
  }
})

test('fsck reports a damaged file of an OSD or a monitor, and repairs it if asked to', async () => {
  for (const path of [join(dir, 'osd.0', 'osd.json'), paths.daemonKeyring(dir, 'mon.a')]) {
    DAMAGE['zeros']?.(path)
    let out = ''
    const io = { out: (text: string) => (out += text), err() {}, writeFile: async () => {}, format: 'plain' } as const
    const fsck = (...flags: string[]): Promise<number> => objectstoreTool.run(['fsck', join(path, '..'), ...flags], sessionOf(io))
    expect([await fsck(), await fsck('--repair'), await fsck()]).toEqual([1, 0, 0])
    expect(out).toContain(`file: ${path} was damaged`)
    expect(readFileSync(path)).toEqual(originals.get(path))
  }
})

describe('a deliberate change', () => {
  const path = paths.layout(dir)
  const edited = (from: string, to: string): string => String(originals.get(path)).replace(from, to)
  const replace = (text: string): void => {
    writeFileSync(`${path}.new`, text)
    renameSync(`${path}.new`, path)
  }
  afterEach(() => {
    rmSync(paths.provisioning(dir), { force: true })
    replace(edited('', ''))
    repair()
  })

  test.each([
    ['an editor', (text: string) => writeFileSync(path, text)],
    ['an older release', replace],
  ])('by %s is used, and is protected from then on', (_who, write) => {
    write(edited('us-east-1', 'eu-central-1'))
    expect([readLayout(dir).s3.region, repair()]).toEqual(['eu-central-1', []])
    DAMAGE['zeros']?.(path)
    expect(readLayout(dir).s3.region).toBe('eu-central-1')
  })

  test('by this release updates the copy', () => {
    writeLayout(dir, { ...readLayout(dir), size: 3 })
    DAMAGE['zeros']?.(path)
    expect(readLayout(dir).size).toBe(3)
  })

  test('of one bit is used and reported if the file was replaced', () => {
    replace(edited('us-east-1', 'us-east-3'))
    expect([repair(), readLayout(dir).s3.region]).toEqual([[expect.stringContaining('is used as it is')], 'us-east-3'])
  })

  test('of one bit in place is set aside, and the reported command brings it back', () => {
    writeFileSync(path, edited('us-east-1', 'us-east-3'))
    expect([repair(), readLayout(dir).s3.region]).toEqual([[expect.stringContaining(`mv ${keptPathOf(path)} ${path}`)], 'us-east-1'])
    renameSync(keptPathOf(path), path)
    repair()
    expect(readLayout(dir).s3.region).toBe('us-east-3')
  })

  test('with a syntax error is refused with its place, and stays', () => {
    const text = edited('"us-east-1",', '"eu-central-1"')
    writeFileSync(path, text)
    expect(repair).toThrow(/not valid JSON: line/)
    expect(readFileSync(path, 'utf8')).toBe(text)
  })

  test('to a newer format is refused, not reverted', () => {
    replace(edited('"formatVersion": 1', '"formatVersion": 2'))
    expect(repair).toThrow(/cluster.json has format version 2, .* upgrade Sepiola/)
  })

  test('that abandons the creation of the cluster does not bring cluster.json back', () => {
    writeFileSync(paths.provisioning(dir), '')
    rmSync(path)
    expect(hasCluster(dir)).toBe(false)
  })

  test('that resets a file, or makes it a link, ends its protection', () => {
    const [password, keyring] = [join(dir, 'sftp', 'password'), paths.keyring(dir)]
    rmSync(password)
    renameSync(keyring, join(parent, 'keyring'))
    symlinkSync(join(parent, 'keyring'), keyring)
    expect(repair()).toEqual([])
    expect([password, copyPathOf(password), copyPathOf(keyring)].filter((one) => existsSync(one))).toEqual([])
  })
})
