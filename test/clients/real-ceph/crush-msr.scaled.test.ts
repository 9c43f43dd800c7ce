// Multi-step retry rules against the crushtool of Ceph 20, on generated maps.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { compileCrushMap, decodeCrushMap, decompileCrushMap, encodeCrushMap, showMappings } from '../../../src/crush/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { cephRelease } from '../../support/ceph-peer/mod.ts'
import { run } from '../../support/program.ts'
import { seedsFor } from '../../support/seeds.ts'

const release = cephRelease(20)
const dir = mkdtempSync(join(tmpdir(), 'sepiola-msr-'))
afterAll(() => rmSync(dir, { recursive: true }))

async function crushtool(...args: (string | number)[]): Promise<string> {
  const { code, stdout, stderr } = await run(release.program('crushtool'), args.map(String), { cwd: dir })
  expect(code, stderr).toBe(0)
  return stdout
}

/** Two roots of racks of hosts, and a rule with a block for one root or for each. */
function generatedMap(random: SimRandom): { text: string; devices: number } {
  const buckets: string[] = []
  let devices = 0
  const some = <T>(most: number, make: () => T): T[] => Array.from({ length: 1 + random.below(most) }, make)
  const bucket = (type: string, items: string[]): string => {
    const name = `${type}${buckets.length}`
    const lines = items.map((item) => `item ${item} weight ${1 + random.below(3)}`)
    buckets.push(`${type} ${name} { id ${-1 - buckets.length} alg ${random.pick(['straw2', 'straw2', 'list'])} hash 0 ${lines.join(' ')} }`)
    return name
  }
  const host = (): string =>
    bucket(
      'host',
      some(4, () => `osd.${devices++}`),
    )
  const roots = some(2, () =>
    bucket(
      'root',
      some(3, () => bucket('rack', some(3, host))),
    ),
  )
  const levels = (): string[] => [...['rack', 'host'].filter(() => random.chance(0.6)), 'osd']
  const block = (root: string): string[] => [`take ${root}`, ...levels().map((type) => `choosemsr ${random.below(4)} type ${type}`), 'emit']
  const settings = ['set_msr_descents', 'set_msr_collision_tries']
    .filter(() => random.chance(0.4))
    .map((name) => `${name} ${1 + random.below(5)}`)
  const steps = [...settings, ...roots.flatMap(block)].map((step) => `step ${step}`)
  const text = [
    ...(random.chance(0.3) ? ['tunable msr_descents 7', 'tunable msr_collision_tries 3'] : []),
    ...Array.from({ length: devices }, (_, id) => `device ${id} osd.${id}`),
    'type 0 osd\ntype 1 host\ntype 2 rack\ntype 3 root',
    ...buckets,
    `rule spread { id 0 type ${random.pick(['msr_indep', 'msr_firstn'])} ${steps.join(' ')} }`,
  ]
  return { text: `${text.join('\n')}\n`, devices }
}

test.skipIf(release.isMissing)('MSR rules choose the same devices as in Ceph, in the text form and in the binary form', async () => {
  for (const seed of seedsFor({ long: 6, campaign: 60 })) {
    const random = new SimRandom(seed, 'msr')
    const { text, devices } = generatedMap(random)
    writeFileSync(join(dir, 'map.txt'), text)
    await crushtool('-c', 'map.txt', '-o', 'map.bin')
    const reweighted = Array.from({ length: devices }, (_, id) => id).filter((id) => id > 0 && random.chance(0.3))
    const weights = new Map(reweighted.map((id) => [id, random.pick([0, 0, 0.5])]))
    const numRep = 1 + random.below(9)
    const flags = [...weights].flatMap((weight) => ['--weight', ...weight])
    const expected = await crushtool(
      '-i',
      'map.bin',
      '--test',
      '--show-mappings',
      '--num-rep',
      numRep,
      '--max-x',
      99,
      '--min-x',
      0,
      ...flags,
    )
    const decoded = decodeCrushMap(readFileSync(join(dir, 'map.bin')))
    for (const map of [decoded, decodeCrushMap(encodeCrushMap(compileCrushMap(decompileCrushMap(decoded))))])
      expect([...showMappings({ map, rule: 0, numRep, minX: 0, maxX: 99, weights })], `seed ${seed}`).toEqual(expected.trim().split('\n'))
  }
})
