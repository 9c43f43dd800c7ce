// The command line on real Ceph. Every command of `rados` and `rbd` works or is refused, and no other command changes the cluster.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { cephTool } from '../../../src/cli/ceph/tool.ts'
import { usageLines } from '../../../src/cli/common/declaration.ts'
import { findCommand, namesOf, type Tool } from '../../../src/cli/common/tool.ts'
import { radosTool } from '../../../src/cli/rados/tool.ts'
import { rbdTool } from '../../../src/cli/rbd/tool.ts'
import { Rados } from '../../../src/librados/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { describeEachCeph, useCeph } from '../../support/ceph-peer/describe.ts'
import { runCommandInside } from '../../support/run-command.ts'

/** The output of Ceph's program for the same command line must be equal. */
const SAME = Symbol('same')
/** A command line and its expected output. `@NAME` is a file, and `$1` is the first group of the last pattern that had one. */
type Step = readonly [line: string, expected?: RegExp | typeof SAME | { readonly refusal: RegExp }]
const NOT_ON_CEPH = { refusal: /is not supported on Ceph/ }

interface OsdDump {
  readonly flags: string
  readonly crush_version: number
  readonly pools: readonly { pool_name: string }[]
  readonly osds: readonly { weight: number }[]
}
/** The values for the required arguments of monitor commands. Every other argument is 0. */
const ARGUMENTS: Readonly<Record<string, string>> = { POOL: 'objects', WHO: 'osd.0', DAEMON: 'osd.0' }

const RADOS_STEPS: readonly Step[] = [
  ['lspools', SAME],
  ['put a @text'],
  ['put a @text --offset 3'],
  ['append a @text'],
  ['truncate a 12'],
  ['get a -', /^helhello wor$/],
  ['put empty @empty'],
  ['put empty @empty --offset 100'],
  ['append empty @empty'],
  ['get empty -', SAME],
  ['create b'],
  ['create b', { refusal: /exists/ }],
  ['touch b 86400'],
  ['stat b', /mtime 1970-01-0.*size 0/],
  ['stat2 a', /size 12/],
  ['set-alloc-hint a 4096 4096'],
  ['setxattr a k v'],
  ['getxattr a k', SAME],
  ['listxattr a', SAME],
  ['rmxattr a k'],
  ['setomapval a k v'],
  ['setomapheader a h'],
  ['getomapval a k', SAME],
  ['getomapheader a', SAME],
  ['listomapkeys a', SAME],
  ['listomapvals a', SAME],
  ['cp a c'],
  ['rmomapkey a k'],
  ['clearomap a'],
  ['listomapkeys c', /^k\n$/],
  ['ls', SAME],
  ['ls --pgid 1.0', /^c$/m],
  ['lock get a l --lock-cookie x'],
  ['lock list a', /"name": ?"l"/],
  ['lock info a l', /"(client\.\d+)"/],
  ['lock break a l $1'],
  ['listwatchers a', SAME],
  ['notify a hello'],
  ['watch a'],
  ['mksnap s', /created/],
  ['lssnap', SAME],
  ['put c @text'],
  ['listsnaps c', /^1\t1\t12\t\[\]\nhead\t-\t12$/m],
  ['get c - -s s', /^helhello wor$/],
  ['rollback c s'],
  ['get c -', /^helhello wor$/],
  ['rmsnap s', /removed/],
  ['--striper put striped @text'],
  ['--striper get striped -', /^hello world\n$/],
  ['--striper rm striped'],
  ['export @dump'],
  ['rm a b c --force-full'],
  ['import @dump'],
  ['cppool objects copies', /objects:c => copies:c/],
  ['purge copies --yes-i-really-really-mean-it', /purged/],
  ['bench 1 write -b 4096 --max-objects 4 --no-cleanup', /Total writes made: +4/],
  ['bench 1 write -b 4096 --max-objects 2', /Total writes made: +2/],
  ['bench 1 seq', /Total reads made: +4/],
  ['cleanup', /Removed 4 objects/],
  ['df', /^total_space +\d/m],
  ['list-inconsistent-pg objects', SAME],
  ['list-inconsistent-obj 1.0', NOT_ON_CEPH],
  ['list-inconsistent-snapset 1.0', NOT_ON_CEPH],
]

const RBD_STEPS: readonly Step[] = [
  ['pool init rbd --force'],
  ['create a --size 1M --object-size 64K'],
  ['bench --io-type write --io-total 128K --io-threads 1 a', /elapsed/],
  ['resize a --size 2M'],
  ['image-meta set a k v'],
  ['image-meta get a k', SAME],
  ['image-meta ls a', /k +v/],
  ['snap create a@s'],
  ['snap rename a@s t'],
  ['snap protect a@t'],
  ['clone a@t b'],
  ['children a@t', SAME],
  ['info b', /parent: rbd\/a@t/],
  ['flatten b'],
  ['snap unprotect a@t'],
  ['snap rollback a@t'],
  ['snap ls a', / t +2 MiB/],
  ['image-meta rm a k'],
  ['du a --format json', /"used_size":131072/],
  ['diff a', /data/],
  ['export a @raw'],
  ['import @raw c'],
  ['export-diff a@t @first'],
  ['export-diff --from-snap t a @second'],
  ['merge-diff @first @second @merged'],
  ['import-diff @merged c'],
  ['copy a d'],
  ['deep cp a e'],
  ['rename d f'],
  ['snap rm a@t'],
  ['snap purge e'],
  ['feature disable a fast-diff object-map'],
  ['feature enable a object-map fast-diff'],
  ['object-map rebuild a'],
  ['object-map check a'],
  ['lock add a mine'],
  ['lock ls a', /(client\.\d+) +mine/],
  ['lock rm a mine $1'],
  ['status a', SAME],
  ['watch a'],
  ['serve a --port 0', /nbd:\/\//],
  ['namespace create rbd/n'],
  ['namespace ls', /^n *$/m],
  ['namespace rm rbd/n'],
  ['trash mv f'],
  ['trash ls', /^(\w+) f$/m],
  ['trash restore $1'],
  ['trash mv f'],
  ['trash rm $1'],
  ['trash mv e'],
  ['trash purge'],
  ['trash purge schedule add -p rbd 1d'],
  ['trash purge schedule ls -p rbd', SAME],
  ['trash purge schedule status'],
  ['trash purge schedule rm -p rbd'],
  ['rm b'],
  ['ls', SAME],
  ['pool stats', /Total Images: 2/],
]

test.each([
  ['rados', radosTool, RADOS_STEPS],
  ['rbd', rbdTool, RBD_STEPS],
])('the steps cover every command of %s', (_name, tool: Tool, steps) => {
  const covered = steps.map(([line]) => findCommand(tool, line.split(' '))?.command.name)
  expect(namesOf(tool).filter((name) => !covered.includes(name))).toEqual([])
})

describeEachCeph('commands', (release) => {
  const ceph = useCeph(release, { manager: 'with modules', pools: ['objects', 'copies', 'rbd', 'small'] })
  const file = (name: string): string => join(ceph().dir, name)
  beforeAll(() => {
    writeFileSync(file('text'), 'hello world\n')
    writeFileSync(file('empty'), '')
  })

  /** Interrupts a command that runs until Ctrl-C, as soon as it is ready. */
  function sepiola(words: readonly string[]) {
    const interrupt = new AbortController()
    const onOutput = (text: string): void => void (/Ctrl-C|nbd:\/\//.test(text) && interrupt.abort())
    return runCommandInside(['--conf', ceph().conf, '--dir', file('no-cluster'), ...words], { signal: interrupt.signal, onOutput })
  }

  async function runSteps(program: string, flags: readonly string[], steps: readonly Step[]): Promise<void> {
    let captured = ''
    for (const [line, expected] of steps) {
      const args = [...flags, ...line.split(' ').map((word) => (word === '$1' ? captured : word.replace(/^@/, `${ceph().dir}/`)))]
      const { code, stdout, stderr } = await sepiola([program, ...args])
      if (typeof expected === 'object' && 'refusal' in expected) {
        expect.soft({ failed: code !== 0, stderr }, line).toEqual({ failed: true, stderr: expect.stringMatching(expected.refusal) })
        continue
      }
      expect.soft(code, `${line}: ${stderr}`).toBe(0)
      if (expected === SAME) expect.soft(stdout, line).toBe(await ceph().ok(program, ...args))
      else if (expected) {
        expect.soft(stdout, line).toMatch(expected)
        captured = expected.exec(stdout)?.[1] ?? captured
      }
    }
  }

  test('every rados command works or is refused', () => runSteps('rados', ['-p', 'objects'], RADOS_STEPS))

  test('every rbd command works', async () => {
    await ceph().waitFor("the manager's RBD module", () => ceph().command('rbd task list', 'mgr'))
    await runSteps('rbd', [], RBD_STEPS)
    await ceph().ok('rbd', 'export', 'c', file('theirs'))
    expect(readFileSync(file('theirs')).equals(readFileSync(file('raw')))).toBe(true)
  })

  test('locate finds the PG and OSDs that Ceph reports', async () => {
    await ceph().ok('rbd', 'import', file('text'), 'located')
    await ceph().ok('rados', '-p', 'objects', 'put', 'located', file('text'))
    for (const name of ['rados:objects/located', 'rbd:located+1']) {
      const { stdout, stderr } = await sepiola(['locate', name, '--trace', '--format', 'json'])
      expect(stderr).toBe('')
      const [found] = (JSON.parse(stdout) as { objects: [{ pool: string; oid: string }] }).objects
      const { pgid, acting } = await ceph().command<Record<string, unknown>>({ prefix: 'osd map', pool: found.pool, object: found.oid })
      expect(found).toMatchObject({ pgid, acting, absent: false })
    }
  })

  test('the other commands only read, or are refused', async () => {
    const state = async (): Promise<unknown[]> => {
      const { flags, crush_version, pools, osds } = await ceph().command<OsdDump>('osd dump')
      const others = [await ceph().command('auth ls'), await ceph().command('config dump'), await ceph().command('fs ls')]
      // The manager creates its own pool at any time.
      return [flags, crush_version, pools.filter(({ pool_name }) => pool_name !== '.mgr'), osds.map(({ weight }) => weight), ...others]
    }
    const before = await state()
    await runSteps('status', [], [['--format plain', /health: HEALTH_/]])
    await runSteps(
      'osd',
      [],
      [
        ['pool get objects size', /size: 1/],
        ['find osd.0', /"osd": 0/],
        ['pool ls --dry-run', { refusal: /unknown option/ }],
        ['pool ls --force', NOT_ON_CEPH],
      ],
    )
    const refused = [
      'osd out 0',
      'tell osd.0 bench',
      'pg 1.0 query',
      'ping mon.a',
      'upgrade status',
      `backup create ${file('repository')}`,
      'backup status',
      'locate cephfs:/',
      'fs cat /a',
      'fs scrub status',
    ]
    for (const line of refused) await runSteps(line.split(' ')[0] as string, [], [[line.replace(/^\S+ /, ''), NOT_ON_CEPH]])

    const commands = cephTool.commands.filter(({ name }) => name !== 'ping')
    for (const { name, ...description } of commands) {
      const [usage = ''] = usageLines({ name, ...description })
      const required = usage.slice(usage.indexOf(name) + name.length).replaceAll(/\[[^\]]*\]/g, '')
      const words = `${name} ${required.replaceAll(/\b[A-Z][A-Z_0-9]*/g, (word) => ARGUMENTS[word] ?? '0')}`.trim().split(/ +/)
      const { code, stderr } = await sepiola(words)
      if (code !== 0) expect.soft(stderr, words.join(' ')).toMatch(/is not supported on Ceph|^Error E[A-Z]+: /m)
    }
    expect(await state()).toEqual(before)
  })

  test('in a full pool, writes to an image fail and the image can be removed', async () => {
    await using rados = await Rados.connect({ conf: ceph().conf })
    const io = await rados.openPool('small')
    await RBD.create(io, 'large', 1 << 20)
    {
      await using image = await Image.open(io, 'large')
      await image.write(0, new Uint8Array(65_536).fill(1))
      await image.createSnapshot('s')
      await ceph().command({ prefix: 'osd pool set-quota', pool: 'small', field: 'max_bytes', val: '1' })
      const write = () => image.write(0, Uint8Array.of(2)).catch((error: { code: string }) => error.code)
      await ceph().waitFor('a full pool', async () => (await write()) === 'EDQUOT')
    }
    await runSteps('rbd', ['-p', 'small'], [['snap purge large'], ['rm large'], ['ls', /^$/]])
  })
})
