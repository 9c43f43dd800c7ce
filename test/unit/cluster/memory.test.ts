// A machine's memory limit: how it is checked and saved, and how it is divided.
import { afterEach, expect, test, vi } from 'vitest'
import { parseMemoryLimit } from '../../../cluster/config/settings/values.ts'
import { adoptContainerLimit, ignoreContainerLimit } from '../../../cluster/memory/container.ts'
import { memoryNotes, withMemoryLimit } from '../../../cluster/memory/limit.ts'
import { leastMemoryBytes, MIB, memoryPlanOf, serverSemiSpaceMib } from '../../../cluster/memory/plan.ts'
import { Options } from '../../../src/base/mod.ts'
import { type ClusterLayout, daemonsOf } from '../../../src/datadir/layout.ts'

const ids = (count: number) => Array.from({ length: count }, (_, id) => ({ id }))
const machine = (mons: number, osds: number, mdss: number, rgws: number): ClusterLayout =>
  ({ mons: ids(mons), osds: ids(osds), mdss: ids(mdss), rgws: ids(rgws) }) as unknown as ClusterLayout
const server = machine(1, 1, 0, 1)

test('a limit may have a fraction, or the unit of a container manifest', () => {
  const sizes = ['1.2G', '512Mi', '2GiB', 'none'].map((text) => parseMemoryLimit({ name: '--memory', value: text }))
  expect(sizes).toEqual([1_288_490_188, 512 * MIB, 2048 * MIB, Number.POSITIVE_INFINITY])
  expect(() => parseMemoryLimit({ name: '--memory', value: '512i' })).toThrow("invalid value '512i' for --memory")
})

test('a limit is saved, kept by a start without one, and removed by Infinity', () => {
  const limited = withMemoryLimit(server, { memoryBytes: 250 * MIB })
  expect(limited.memoryBytes).toBe(250 * MIB)
  expect(withMemoryLimit(limited, {})).toBe(limited)
  expect(withMemoryLimit(limited, { memoryBytes: Number.POSITIVE_INFINITY })).toEqual(server)
})

test.each([Number.NaN, -1, 1.5, 0, 300, 100 * MIB])('the limit %d is refused', (memoryBytes) => {
  expect(() => withMemoryLimit(server, { memoryBytes })).toThrow(expect.objectContaining({ code: 'EINVAL' }))
})

test('the refusal names the lowest limit that is accepted, and counts the OSDs that the start adds', () => {
  const advice = (newOsds: number): number => {
    try {
      withMemoryLimit(server, { memoryBytes: MIB }, newOsds)
    } catch (error) {
      return Number(/--memory (\d+)M/.exec((error as Error).message)?.[1]) * MIB
    }
    return Number.NaN
  }
  expect(withMemoryLimit(server, { memoryBytes: advice(0) }).memoryBytes).toBe(advice(0))
  expect(() => withMemoryLimit(server, { memoryBytes: advice(0) - MIB })).toThrow('too low')
  expect(advice(2)).toBeGreaterThan(advice(0))
})

test('a machine that has outgrown its limit still starts, with a note', () => {
  const grown = { ...machine(1, 9, 0, 1), memoryBytes: 250 * MIB }
  expect(withMemoryLimit(grown, { memoryBytes: 250 * MIB })).toBe(grown)
  expect(memoryNotes(grown, {}, 0)).toEqual([expect.stringContaining('250 MiB is too low for the 11 daemons')])
  expect(memoryNotes(server, {}, 0)).toEqual([])
})

test('for any machine, the sizes are valid options, never shrink as the limit grows, and leave the fixed costs free', () => {
  for (const mode of ['inline', 'processes'] as const) {
    for (const layout of [server, machine(3, 3, 1, 1), machine(0, 12, 0, 0), machine(1, 0, 0, 0), machine(0, 0, 2, 4)]) {
      const least = leastMemoryBytes(
        daemonsOf(layout).map(({ kind }) => kind),
        mode,
      )
      let before: number[] = []
      for (let memoryBytes = least; memoryBytes < 2 ** 40; memoryBytes = Math.ceil(memoryBytes * 1.3)) {
        const { optionDefaults, shrinksAfterStart, ...plan } = memoryPlanOf({ ...layout, memoryBytes }, mode, 4)
        if (mode === 'processes' || plan.gatewayThreads > 1) expect(shrinksAfterStart).toBe(false)
        expect(new Options(optionDefaults).get('mds_cache_inodes_max')).toBe(optionDefaults['mds_cache_inodes_max'])
        const sizes = [...Object.values(plan), ...Object.values(optionDefaults)] as number[]
        expect(sizes.every((size, n) => Number.isSafeInteger(size) && size >= (before[n] ?? 1))).toBe(true)
        const osdBytes = plan.onodeCacheBytes + (optionDefaults['osd_client_message_size_cap_bytes'] ?? 0)
        expect(layout.rgws.length * (plan.gatewayBytes + plan.garbageBytes) + layout.osds.length * osdBytes).toBeLessThan(memoryBytes)
        before = sizes
      }
    }
  }
})

test('only a server with a tight limit shrinks its heap after the start', () => {
  const shrinks = (mib?: number) => memoryPlanOf(mib ? { ...server, memoryBytes: mib * MIB } : server, 'inline', 2).shrinksAfterStart
  expect([250, 300, 350, 1000, undefined].map(shrinks)).toEqual([true, true, false, false, false])
})

test('a server has a gateway thread for each core, up to 8 and as far as its limit pays for them, and its budget grows with them', () => {
  const plan = (cores: number, mib?: number) => memoryPlanOf(mib ? { ...server, memoryBytes: mib * MIB } : server, 'inline', cores)
  expect([1, 2, 8, 64].map((cores) => plan(cores).gatewayThreads)).toEqual([1, 2, 8, 8])
  expect([214, 349, 350, 400, 9000].map((mib) => plan(4, mib).gatewayThreads)).toEqual([1, 1, 2, 3, 4])
  expect(plan(64, 214)).toEqual(plan(1, 214))
  expect(plan(4).gatewayBytes).toBeGreaterThan(plan(2).gatewayBytes)
})

test("a server's young generations grow with its limit, within a seventh of it", () => {
  const limits = [214, 335, 350, 700, 1400, 2 ** 20, Number.POSITIVE_INFINITY]
  expect(limits.map((mib) => serverSemiSpaceMib(mib * MIB, 2))).toEqual([4, 4, 8, 16, 32, 32, 8])
  expect(serverSemiSpaceMib(1920 * MIB, 64)).toBe(8)
})

test('an option that is set overrides the default from the limit, which applies again when it is removed', () => {
  const { optionDefaults } = memoryPlanOf({ ...server, memoryBytes: 300 * MIB }, 'inline')
  const options = new Options({}, optionDefaults)
  options.set('mds_cache_inodes_max', 777, 'mon')
  expect(options.get('mds_cache_inodes_max')).toBe(777)
  options.unset('mds_cache_inodes_max', 'mon')
  expect(options.get('mds_cache_inodes_max')).toBe(10_000)
})

const planFor = (mib?: number) => memoryPlanOf(mib ? { ...server, memoryBytes: mib * MIB } : server, 'inline')
function inContainer(mib: number): void {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(mib * MIB)
  adoptContainerLimit()
}
afterEach(ignoreContainerLimit)

test("a container's limit is the default, is not saved, and yields to any value of --memory", () => {
  const [usual, share, chosen] = [planFor(), planFor(240), planFor(280)]
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(300 * MIB)
  expect(planFor(), 'an embedded cluster').toEqual(usual)
  inContainer(300)
  expect([planFor(), planFor(280), withMemoryLimit(server, {})]).toEqual([share, chosen, server])
  withMemoryLimit(server, { memoryBytes: Number.POSITIVE_INFINITY })
  expect(planFor()).toEqual(usual)
})

test("a container's limit raises the sizes only in the image, and only if it is below the machine's memory", () => {
  const usual = planFor()
  vi.stubEnv('SEPIOLA_IN_IMAGE', '1')
  for (const mib of [0, 2 ** 44]) inContainer(mib)
  expect(planFor()).toEqual(usual)
  inContainer(1000)
  expect(planFor()).toEqual(planFor(800))
  vi.stubEnv('SEPIOLA_IN_IMAGE', undefined)
  expect(planFor()).toEqual(usual)
})

test('a container that is too small for the daemons or for --memory gets a note', () => {
  inContainer(128)
  expect(memoryNotes(server, {}, 0)).toEqual([expect.stringContaining('128 MiB is too low for its 3 daemons')])
  inContainer(256)
  expect(memoryNotes(server, {}, 0)).toEqual([])
  expect(memoryNotes({ ...server, memoryBytes: 300 * MIB }, {}, 0)).toEqual([expect.stringContaining('too low for --memory 300M')])
})
