// The object class `log`: time-ordered entries in an object's omap (after Ceph's cls_log). The omap header holds the newest marker and
// time.
import { pb } from '../../../../proto/mod.ts'
import { compareUtf8, EMPTY_BYTES } from '../../../base/mod.ts'
import {
  bool,
  bytes,
  encode,
  list,
  msOf,
  section,
  since,
  str,
  type Time,
  time,
  timeOf,
  u32,
  type Value,
  withDefault,
} from '../../../ceph/encoding/mod.ts'
import { fail } from '../result.ts'
import { cephInput, eitherInput, eitherOutput } from './encodings.ts'
import { type ClassObject, decodeInput, decodeState, type ObjectClass } from './types.ts'

const PREFIX = '1_'
const ENTRIES_MAX = 1000
const ADD_MAX = 1000

const cephEntry = section(2, 1, { section: str, name: str, time, data: bytes, id: since(2, str) })
const cephForm = {
  add: section(2, 1, { entries: list(cephEntry), monotonicInc: since(2, withDefault(bool, true)) }),
  list: section(1, 1, { from: time, marker: str, to: time, max: u32 }),
  listed: section(1, 1, { entries: list(cephEntry), marker: str, truncated: bool }),
  trim: section(2, 1, { from: time, to: time, fromMarker: since(2, str), toMarker: since(2, str) }),
  askInfo: section(1, 1, {}),
  info: section(1, 1, { header: section(1, 1, { maxMarker: str, maxTime: time }) }),
}

/** Times are stored as milliseconds plus the remaining nanoseconds. */
const joined = (ms: number, ns: number): Time => ({ ...timeOf(ms), nanoseconds: timeOf(ms).nanoseconds + ns })
const split = (at: Time): { timeMs: number; timeNs: number } => ({ timeMs: msOf(at), timeNs: at.nanoseconds % 1e6 })
const isBefore = (a: Time, b: Time): boolean => (a.seconds - b.seconds || a.nanoseconds - b.nanoseconds) < 0

const digits = (n: number, width: number): string => String(n).padStart(width, '0')
/** Returns the key prefix for a time: "1_SECONDS.MICROSECONDS". */
const timePrefix = ({ seconds, nanoseconds }: Time): string =>
  `${PREFIX}${digits(seconds, 10)}.${digits(Math.floor(nanoseconds / 1000), 6)}`

const headerIn = (bytes: Uint8Array): pb.LogHeader => decodeState(pb.LogHeader, 'the header of a log', bytes)
const load = async (object: ClassObject): Promise<pb.LogHeader> => headerIn(object.isReadable ? await object.omapHeader() : EMPTY_BYTES)

async function add(object: ClassObject, input: Uint8Array): Promise<void> {
  const { entries, monotonicInc } = eitherInput(object, pb.LogAddOp, cephForm.add, input)
  if (entries.length > ADD_MAX && !object.caller.speaksCeph) fail('E2BIG')
  const header = await load(object)
  // The count makes the keys unique, so it must include the entries of the operation's earlier calls.
  if (object.caller.speaksCeph) header.count = Math.max(header.count, headerIn(await object.latestOmapHeader()).count)
  let newest = joined(header.maxTimeMs, header.maxTimeNs)
  const pairs: [string, Uint8Array][] = []
  for (const entry of entries) {
    const given = 'time' in entry ? entry.time : timeOf(entry.timeMs ?? 0)
    if (isBefore(newest, given)) newest = given
    // If a clock was set back, the entry must not sort before entries that readers may already have passed.
    const at = monotonicInc ? newest : given
    const key = `${timePrefix(at)}_${digits(++header.count, 10)}`
    // An entry from a Ceph client keeps its time, and its id if it has one.
    const kept = object.caller.speaksCeph ? { id: entry.id || key, ...split(given) } : { id: key, ...split(at) }
    if (kept.id > header.maxMarker) header.maxMarker = kept.id
    pairs.push([kept.id, pb.ClsLogEntry.encode({ ...entry, ...kept })])
  }
  if (pairs.length > 0) await object.omapSet(pairs)
  const { timeMs, timeNs } = split(newest)
  await object.omapSetHeader(pb.LogHeader.encode({ ...header, maxTimeMs: timeMs, maxTimeNs: timeNs }))
}

/** The range is open-ended if `to` is 0. For Ceph clients, it is also open-ended if `from` is 0 or later than `to`. */
function listedTimes(op: pb.LogListOp | Value<typeof cephForm.list>): { from: Time; to: Time | undefined } {
  if ('fromMs' in op) return { from: timeOf(op.fromMs), to: op.toMs === 0 ? undefined : timeOf(op.toMs) }
  return { from: op.from, to: isBefore(time.absent, op.from) && !isBefore(op.to, op.from) ? op.to : undefined }
}

/** Lists the entries with from <= time < to, after a marker. */
async function listEntries(object: ClassObject, input: Uint8Array): Promise<Uint8Array> {
  const op = eitherInput(object, pb.LogListOp, cephForm.list, input)
  const { from, to } = listedTimes(op)
  const page = await object.omapPage({
    after: op.marker || timePrefix(from),
    prefix: PREFIX,
    max: Math.min(op.max || ENTRIES_MAX, ENTRIES_MAX),
  })
  const within = page.pairs.filter(([key]) => to === undefined || key < timePrefix(to))
  const entries = within.map(([, value]) => {
    const entry = decodeState(pb.ClsLogEntry, 'an entry of a log', value)
    return { ...entry, time: joined(entry.timeMs, entry.timeNs) }
  })
  const truncated = page.more && within.length === page.pairs.length
  // Ceph's marker is the last key examined, even if that key is beyond the range.
  const marker = object.caller.speaksCeph ? ((page.pairs[within.length] ?? within.at(-1))?.[0] ?? '') : (within.at(-1)?.[0] ?? op.marker)
  return eitherOutput(object, pb.LogListReply, cephForm.listed, { entries, marker, truncated })
}

/** Removes all entries up to and including the time `to`. Ceph applies the range to any key, even to one without the prefix. */
async function trimForCeph(object: ClassObject, input: Uint8Array): Promise<void> {
  const { from, to, fromMarker, toMarker } = cephInput(cephForm.trim, input)
  if (!object.isReadable && !object.exists) fail('ENODATA')
  const end = toMarker === '' ? `${timePrefix(to)}~` : `${toMarker}\0`
  const page = await object.omapPage({ after: fromMarker || `${timePrefix(from)}_`, max: ENTRIES_MAX })
  const keys = page.pairs.map(([key]) => key).filter((key) => compareUtf8(key, end) < 0)
  const last = keys.at(-1) ?? fail('ENODATA')
  await object.omapRm(keys)
  if (page.more && keys.length === page.pairs.length) await object.omapRmRange(last, end)
}
/** Removes up to 1000 entries before the time `to`, and fails with ENODATA if there are none. */
async function trim(object: ClassObject, input: Uint8Array): Promise<void> {
  if (object.caller.speaksCeph) return trimForCeph(object, input)
  const op = decodeInput(pb.LogTrimOp, input)
  const end = timePrefix(timeOf(op.toMs))
  const page = await object.omapPage({ after: op.fromMarker || timePrefix(timeOf(op.fromMs)), prefix: PREFIX, max: ENTRIES_MAX })
  const keys = page.pairs.map(([key]) => key).filter((key) => (op.toMarker === '' ? key < end : key <= op.toMarker))
  if (keys.length === 0) fail('ENODATA')
  await object.omapRm(keys)
}

async function info(object: ClassObject, input: Uint8Array): Promise<Uint8Array> {
  if (!object.exists && !object.caller.speaksCeph) fail('ENOENT')
  const header = await load(object)
  if (!object.caller.speaksCeph) return pb.LogHeader.encode(header)
  cephInput(cephForm.askInfo, input)
  return encode(cephForm.info, { header: { maxMarker: header.maxMarker, maxTime: joined(header.maxTimeMs, header.maxTimeNs) } })
}

export const logClass: ObjectClass = {
  add: { write: true, run: add },
  trim: { write: true, run: trim },
  list: { write: false, run: listEntries },
  info: { write: false, run: info },
}
