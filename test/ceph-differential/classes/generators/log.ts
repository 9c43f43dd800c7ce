// Calls of the class `log`. Few times are drawn, so that many entries share one.
import { OpCode } from '../../../../proto/mod.ts'
import { errno, utf8 } from '../../../../src/base/mod.ts'
import { bool, bytes, decode, encode, list, section, str, type Time, time, u32 } from '../../../../src/ceph/encoding/mod.ts'
import { type CallInput, type ClassGenerator, calls, isCall, type World } from '../types.ts'
import { ownFormat } from './common.ts'

const entry = section(2, 1, { section: str, name: str, time, data: bytes, id: str })
const addition = section(2, 1, { entries: list(entry), monotonic: bool })
const query = section(1, 1, { from: time, marker: str, to: time, max: u32 })
const page = section(1, 1, { entries: list(entry), marker: str, truncated: bool })
const range = section(2, 1, { from: time, to: time, fromMarker: str, toMarker: str })
const empty = encode(section(1, 1, {}), {})
const info = section(1, 1, { header: section(1, 1, { marker: str, time }) })

const OWN_IDS = ['1_0000000002.5', '1_x', '0', 'é']
const MISORDERED = 'misordered'
/** An id that the OSD has made: the time, and the numbers that make it unique. */
const MADE_ID = /^(1_\d{10}\.\d{6}_)(\d+)(?:\.(\d+))?$/

/** Whether two ids have one time, and their order as texts is not the order of their numbers. */
function areMisordered(a: string, b: string): boolean {
  const [x, y] = [MADE_ID.exec(a) ?? [], MADE_ID.exec(b) ?? []]
  return x[1] === y[1] && a < b !== (Number(x[2]) - Number(y[2]) || Number(x[3] ?? 0) - Number(y[3] ?? 0)) < 0
}
/** The ids that a cluster has listed, with the names of their entries, and the ids of the latest listing. */
const listed = new WeakMap<World, { names: Map<string, string>; latest: string[] }>()
function idsOf(world: World) {
  const ids = listed.get(world) ?? { names: new Map<string, string>(), latest: [] }
  listed.set(world, ids)
  return ids
}
function neutralId(id: string, world: World): string {
  const prefix = MADE_ID.exec(id)?.[1]
  if (prefix === undefined) return id
  const { names } = idsOf(world)
  const isMisordered = [...names.keys()].some((other) => areMisordered(id, other))
  return `${prefix}${names.get(id)?.split(' ')[1]}${isMisordered ? ` ${MISORDERED}` : ''}`
}
const contentsIn = (state: string): string => state.slice(state.indexOf('data: '))
const entriesIn = (state: string): string => (state.match(/entry \d+/g) ?? []).sort().join()

export const log: ClassGenerator = {
  cls: 'log',
  histories: 60,
  begin(random, release) {
    let added = 0
    const moment = (): Time => ({ seconds: random.below(5), nanoseconds: random.pick([0, 0, 0, 999, 1000, 5_000_000, 999_999_999]) })
    const newEntry = () => {
      const id = random.chance(0.1) ? random.pick(OWN_IDS) : ''
      return { section: 's', name: `entry ${added++}`, time: moment(), data: utf8(random.pick(['', 'é'])), id }
    }
    function marker(): (world: World) => string {
      const [ordinal, otherwise] = [random.chance(0.4) ? random.below(4) : -1, random.chance(0.1) ? random.pick(OWN_IDS) : '']
      return (world) => idsOf(world).latest[ordinal] ?? otherwise
    }
    function listing(): CallInput {
      const [fields, after] = [{ from: moment(), to: moment(), max: random.pick([0, 1, 2, 5, 2000]) }, marker()]
      return (world) => encode(query, { ...fields, marker: after(world) })
    }
    function trim(): CallInput {
      const end = release >= 20 ? { ...moment(), nanoseconds: 5_000_000 } : moment()
      const [times, from, to] = [{ from: random.chance(0.5) ? time.absent : moment(), to: end }, marker(), marker()]
      return (world) => encode(range, { ...times, fromMarker: from(world), toMarker: to(world) })
    }
    const add = (): Uint8Array =>
      encode(addition, { entries: Array.from({ length: random.pick([0, 1, 1, 1, 2]) }, newEntry), monotonic: random.chance(0.4) })
    return {
      inputs: { add, list: listing, trim, info: () => empty },
      plain: () => ({ op: { code: OpCode.omapClear } }),
      probes: [
        { cls: 'log', method: 'list', input: encode(query, {}) },
        { cls: 'log', method: 'info', input: empty },
      ],
    }
  },
  output(method, output, world) {
    if (method === 'info') {
      const { header } = decode(info, output)
      return { ...header, marker: neutralId(header.marker, world) }
    }
    const { entries, marker, truncated } = decode(page, output)
    const ids = idsOf(world)
    ids.latest = entries.map(({ id }) => id)
    for (const { id, name } of entries) ids.names.set(id, name)
    return { entries: entries.map((one) => ({ ...one, id: neutralId(one.id, world) })), marker: neutralId(marker, world), truncated }
  },
  stored(place, key, value) {
    if (place === 'header') return undefined
    if (place !== 'omap' || key === 'plain') return value
    return MADE_ID.test(key) ? undefined : 'present'
  },
  listsKeys: ['trim'],
  differences: [
    ownFormat('the omap and its header'),
    {
      methods: ['trim'],
      release: 20,
      difference: 'The range ends at the given microsecond, as on Ceph 16. Ceph 20 also removes the entries of the next millisecond',
      reason: 'The caller has not asked to remove those entries',
    },
    {
      methods: ['list'],
      release: 20,
      difference: 'A listing of a log that the same operation has created fails with ENOENT, as on Ceph 16. Ceph 20 fails with EIO',
      reason: 'The releases disagree, and nothing is damaged',
      explains: ({ step, cephRval, sepiolaRval }) => calls(step, 'list') && cephRval === -errno.EIO && sepiolaRval === -errno.ENOENT,
    },
    {
      methods: [],
      difference: 'Clearing an omap that has no entries always counts as a change, which gives the object a new version and time',
      reason: 'Sepiola does not record whether an object has ever had an omap',
      explains: ({ operation, ceph, sepiola }) =>
        operation.steps.some((step) => !isCall(step) && step.op.code === OpCode.omapClear) &&
        ceph.version < sepiola.version &&
        ceph.rvals.join() === sepiola.rvals.join() &&
        contentsIn(ceph.state) === contentsIn(sepiola.state),
    },
    {
      methods: ['add', 'list'],
      difference:
        "An id ends in a count of ten digits, so entries with the same time stay in the order of their addition. Ceph's ids end in unpadded numbers",
      reason: 'Ceph sorts 10 before 9, and a reader that has passed 9 then misses an entry',
      explains: ({ ceph, sepiola }) => ceph.state.includes(MISORDERED) && entriesIn(ceph.state) === entriesIn(sepiola.state),
    },
  ],
}
