// Sepiola reads the same values from a ceph.conf, and the same keys from a keyring, as Ceph's `ceph-conf`, `ceph-authtool` and `monmaptool`.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { hostPort } from '../../src/base/mod.ts'
import { readCephConf } from '../../src/datadir/ceph-conf/mod.ts'
import { ConfSettings } from '../../src/datadir/ceph-conf/settings.ts'
import { nodeSystem } from '../../src/datadir/ceph-conf/system.ts'
import { SimRandom } from '../../src/env/sim/random.ts'
import { formatKey } from '../../src/msg/mod.ts'
import { CephPrograms, lacks } from '../support/ceph-programs.ts'
import { seedsFor } from '../support/seeds.ts'

const NAME = 'client.a.b'
/** Options of type string. A value refers only to options before its own, so that there are no loops. */
const OPTIONS = ['run_dir', 'keyfile', 'keyring', 'mon_dns_srv_name', 'ms_client_mode', 'ms_mon_client_mode', 'auth_client_required']
const SECTIONS = ['global', 'client', 'client.a', NAME, 'client.b', 'osd', 'global', 'client']
const PIECES = ['x', '/a.b', ' ', '\t', ',', '=', '[v]', '\\#', '\\;', '\\\\', '\\"', '\\d', '$', '$unknown ']
const METAVARIABLES = ['name', 'id', 'type', 'cluster', 'num', 'host', 'fsid'].flatMap((name) => [`$${name}.`, `\${${name}}`])

function generateConf(random: SimRandom): string {
  const pick = <T>(list: readonly T[]): T => random.pick(list)
  const several = (max: number, one: () => string): string => Array.from({ length: random.below(max + 1) }, one).join('')
  const blank = (): string => pick(['', '', ' ', '\t', '  '])
  const end = (): string => `${pick(['', '', ' ', ' # note', '; a = b', ' # note \\'])}\n${pick(['', '', '\n', '# [client]\n', ' \n'])}`
  const option = (): string => {
    const index = random.below(OPTIONS.length)
    const quote = pick(['', '', '"', "'"])
    const references = OPTIONS.slice(0, Math.min(index, 1)).map((name) => `\${${name}}`)
    const value = several(5, () => pick([...PIECES, ...METAVARIABLES, ...references, ...(quote ? [] : ['\\\nx', 'x\\\n  x'])]))
    const name = (OPTIONS[index] as string).replaceAll('_', () => pick(['_', ' ', '  ', '\t']))
    return `${blank()}${name}${blank()}=${blank()}${quote}${value}${quote}${end()}`
  }
  const text = several(8, () => `[${pick(SECTIONS)}]${end()}${several(4, option)}`)
  return pick([text, text, text.replaceAll('\n', '\r\n')])
}

describe.skipIf(await lacks('ceph-conf', 'ceph-authtool'))("Ceph's programs read the same", async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  afterAll(() => rmSync(dir, { recursive: true, force: true }))
  const programs = new CephPrograms(dir)
  const conf = join(dir, 'ceph.conf')
  writeFileSync(conf, '')

  test('options from generated files', async () => {
    for (const seed of seedsFor({ long: 25, campaign: 300 })) {
      const path = join(dir, seed % 2 === 0 ? 'site.conf' : 'settings')
      const text = generateConf(new SimRandom(seed))
      writeFileSync(path, text)
      const theirs = await programs.json<Record<string, string>>('ceph-conf', '-c', path, '-n', NAME, '--dump-all')
      const settings = new ConfSettings(path, NAME, nodeSystem)
      // The default list of keyrings ends with a comma in Ceph 16.
      const valuesOf = (get: (option: string) => string | undefined) => OPTIONS.map((option) => get(option)?.replace(/\.bin,$/, '.bin'))
      expect(
        valuesOf((option) => settings.get(option)),
        `seed ${seed}:\n${text}`,
      ).toEqual(valuesOf((option) => theirs[option]))
    }
  })

  test('keys from a keyring, which is the first readable one of the list', async () => {
    const keyring = join(dir, 'ring')
    await programs.ok('ceph-authtool', '--create-keyring', keyring, '--gen-key', '-n', 'mgr.x')
    await programs.ok('ceph-authtool', keyring, '--gen-key', '-n', NAME, '--cap', 'osd', 'allow rwx pool="a b", profile rbd')
    const [first, last] = [await programs.ok('ceph-authtool', '--gen-print-key'), await programs.ok('ceph-authtool', '--gen-print-key')]
    writeFileSync(keyring, `[client.twice]\nkey=${first}[client.twice] ; again\n  key = '${last.trim()}' # new\n`, { flag: 'a' })
    writeFileSync(conf, `[client]\nkeyring = ${dir}/$name,${keyring},${conf}\n`)
    for (const name of [NAME, 'client.twice']) {
      const path = (await programs.ok('ceph-conf', '-n', name, '--resolve-search', 'keyring')).trim()
      const { key } = await readCephConf(conf, name, { hasMonitors: true })
      expect(`${key && formatKey(key)}\n`).toBe(await programs.ok('ceph-authtool', path, '--print-key', '-n', name))
    }
  })

  test
    .skipIf(await lacks('monmaptool'))
    .each([
      'mon host = 127.0.0.1, 127.0.0.2:3300\\;127.0.0.3:4000 v2:127.0.0.4 any:127.0.0.5:5',
      'mon host = [v2:127.0.0.1:3301/0,v1:127.0.0.1:6789/0],[v2:[::1]:6789/0]',
      'mon host = ::1 [::1]:4000/0',
      '[mon.a]\nmon addr = v2:127.0.0.1:4000\n[mon.b]\nmon addr = v2:127.0.0.2:4001',
    ])('v2 addresses from %j', async (lines) => {
    writeFileSync(conf, `[global]\n${lines}\n`)
    const printed = await programs.ok('monmaptool', '--create', '--clobber', '--generate', '--print', join(dir, 'monmap'))
    const theirs = [...printed.matchAll(/v2:([^/]+)\//g)].map(([, address]) => address)
    const ours = (await readCephConf(conf, NAME, { hasKey: true })).monitors.map(hostPort)
    expect(theirs.length).toBeGreaterThan(1)
    expect(ours.slice(0, theirs.length).sort()).toEqual(theirs.sort())
    expect(ours.slice(theirs.length).filter((address) => !address.endsWith(':6789'))).toEqual([])
  })
})
