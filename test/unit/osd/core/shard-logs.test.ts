// The shortest log among shards is authoritative, and later entries of other shards are rolled back.
import { describe, expect, test } from 'vitest'
import { type Eversion, eversionString, parsePgId, pgIdString, ZERO_VERSION } from '../../../../src/base/mod.ts'
import {
  buildPrior,
  chooseShards,
  emptyHistory,
  emptyInfo,
  findBestShard,
  type LogEntry,
  LogOp,
  type MapView,
  MissingSet,
  memberOf,
  osdOf,
  type PgInfo,
  PgLog,
  processPeerLog,
  rollbackObjectOf,
  shardOf,
} from '../../../../src/osd/core/mod.ts'

const v = (text: string): Eversion => {
  const [epoch, version] = text.split("'").map(Number)
  return { epoch: epoch as number, version: version as number }
}
const oid = (name: string) => ({ hash: 1, namespace: '', name, snap: 0 })
/** "1'2 a 1'1": a change of `a` whose version was 1'1; "-a" deletes. */
const entry = (text: string, undoable = true): LogEntry => {
  const [version = '', name = '', prior] = text.split(' ')
  return {
    op: name.startsWith('-') ? LogOp.delete : LogOp.modify,
    oid: oid(name.replace('-', '')),
    version: v(version),
    priorVersion: prior ? v(prior) : ZERO_VERSION,
    reqid: undefined,
    userVersion: v(version).version,
    mtimeMs: 0,
    returnCode: 0,
    ...(undoable ? { undoable } : {}),
  }
}
const PG = { pool: 3, seed: 0x1f, shard: 0 }
function shardLog(rolledTo: string, ...entries: LogEntry[]): { log: PgLog; info: PgInfo; missing: MissingSet } {
  const info = emptyInfo(PG)
  info.lastUpdate = entries.at(-1)?.version ?? ZERO_VERSION
  info.rolledTo = v(rolledTo)
  return { log: PgLog.from(ZERO_VERSION, info.lastUpdate, entries), info, missing: new MissingSet() }
}
const part = (...entries: LogEntry[]) => ({ tail: ZERO_VERSION, head: entries.at(-1)?.version ?? ZERO_VERSION, entries })
const show = (missing: MissingSet): string[] =>
  [...missing.values()].map((i) => `${i.oid.name} need ${eversionString(i.need)} have ${eversionString(i.have)}`)

describe('members', () => {
  test('a shard on an OSD is one number, and PGs name their shard', () => {
    for (const [osd, shard] of [
      [0, 0],
      [5, 3],
      [1_048_575, 31],
    ] as const) {
      const member = memberOf(osd, shard)
      expect([osdOf(member), shardOf(member)]).toEqual([osd, shard])
    }
    expect(memberOf(7, undefined)).toBe(7)
    expect(pgIdString({ pool: 3, seed: 0x1f, shard: 2 })).toBe('3.1fs2')
    expect(parsePgId('3.1fs2')).toEqual({ pool: 3, seed: 0x1f, shard: 2 })
    expect(parsePgId('3.1f')).toEqual({ pool: 3, seed: 0x1f })
    expect(parsePgId('3.1fs')).toBeUndefined()
  })
})

describe('whose log decides', () => {
  const infoAt = (lastUpdate: string, started = 5): PgInfo => ({
    ...emptyInfo(PG),
    lastUpdate: v(lastUpdate),
    lastEpochStarted: started,
    history: { ...emptyHistory(), epochCreated: 1, lastEpochStarted: started },
  })
  const at = (shard: number, osd = shard) => memberOf(osd, shard)
  test('the shortest log of the shards that took part in the last activation', () => {
    const infos = new Map([
      [at(0), infoAt("5'9")],
      [at(1), infoAt("5'7")],
      [at(2), infoAt("4'3", 4)],
    ])
    expect(findBestShard(infos, at(0))).toBe(at(1))
  })
  test('positions are filled by the shards that the log reaches, up ones first; fewer than k are not enough', () => {
    const now = { up: [at(0), at(1, 9), at(2)], upPrimary: at(0), acting: [at(0), at(1), at(2)], actingPrimary: at(0) }
    const infos = new Map([
      [at(0), infoAt("5'9")],
      [at(1), infoAt("5'9")],
      [at(1, 9), { ...infoAt("5'9"), lastBackfill: 'min' as const }],
    ])
    expect(chooseShards(infos, now, 3, 2)).toEqual({ want: [at(0), at(1)], backfill: [at(1, 9)], best: at(0) })
    expect(chooseShards(infos, now, 3, 3)).toBeUndefined()
    // An empty shard is backfilled as long as its predecessor can act.
    infos.set(at(1, 9), infoAt("0'0", 0))
    expect(chooseShards(infos, now, 3, 2)).toEqual({ want: [at(0), at(1)], backfill: [at(1, 9)], best: at(0) })
    infos.delete(at(1))
    expect(chooseShards(infos, now, 3, 2)).toEqual({ want: [at(0), at(1, 9)], backfill: [], best: at(0) })
  })
  test('k shards of every interval that may have taken writes must be there', () => {
    const up = new Set([at(0), at(1)])
    const map: MapView = {
      epoch: 20,
      pools: new Map(),
      isUp: (member) => up.has(member),
      exists: () => true,
      osd: () => ({ upFrom: 1, upThru: 15, deadEpoch: 0, lostAt: 0 }),
      pgToUpActing: () => ({ up: [], upPrimary: -1, acting: [], actingPrimary: -1 }),
    }
    const acting = [at(0), at(1), at(2), at(3)]
    const past = [{ first: 10, last: 15, up: acting, acting, primary: at(0), maybeWentRw: true, unknown: false }]
    const now = { up: [...up], upPrimary: at(0), acting: [...up], actingPrimary: at(0) }
    expect(buildPrior(emptyHistory(), past, now, map, 2).blocked).toBe(false)
    const needs3 = buildPrior(emptyHistory(), past, now, map, 3)
    expect(needs3.blocked).toBe(true)
    expect(needs3.blockedBy).toEqual([at(2), at(3)])
  })
})

describe('undoing', () => {
  test('a divergent change is put back from what was kept, a creation goes', () => {
    const change = entry("2'3 a 1'1")
    const again = entry("2'4 a 2'3")
    const { log, info, missing } = shardLog("1'2", entry("1'1 a"), entry("1'2 b"), change, again, entry("2'5 n"))
    const { remove, restore } = log.merge(part(entry("1'1 a"), entry("1'2 b")), info, missing)
    expect(restore).toEqual([{ from: rollbackObjectOf(change), to: oid('a'), snaps: [] }])
    expect(remove).toEqual([rollbackObjectOf(again), oid('a'), oid('n')])
    expect(show(missing)).toEqual([])
    expect(info.lastUpdate).toEqual(v("1'2"))
  })
  test('what was only logged here, or is final, is fetched instead', () => {
    const logged = shardLog("1'1", entry("1'1 a"), entry("2'2 a 1'1", false))
    expect(logged.log.merge(part(entry("1'1 a")), logged.info, logged.missing)).toEqual({ remove: [oid('a')], restore: [] })
    expect(show(logged.missing)).toEqual(["a need 1'1 have 0'0"])
    const final = shardLog("2'2", entry("1'1 a"), entry("2'2 a 1'1"))
    expect(final.log.merge(part(entry("1'1 a")), final.info, final.missing).restore).toEqual([])
    expect(show(final.missing)).toEqual(["a need 1'1 have 0'0"])
  })
  test('where the authoritative log has a later change, what was kept goes too', () => {
    const change = entry("2'2 a 1'1")
    const { log, info, missing } = shardLog("1'1", entry("1'1 a"), change)
    const { remove, restore } = log.merge(part(entry("1'1 a"), entry("3'2 a 1'1")), info, missing)
    expect(restore).toEqual([])
    expect(remove).toEqual([rollbackObjectOf(change), oid('a')])
    expect(show(missing)).toEqual(["a need 3'2 have 0'0"])
  })
  test('entries from a peer cannot be undone here', () => {
    const { log, info, missing } = shardLog("0'0")
    log.merge(part(entry("1'1 a"), entry("1'2 a 1'1")), info, missing)
    expect(log.entries().map(({ undoable }) => undoable)).toEqual([undefined, undefined])
    expect(log.keptAfter(ZERO_VERSION)).toEqual([])
  })
  test('the primary knows of a peer what the peer will do: nothing to send where it can undo', () => {
    const { log } = shardLog("1'1", entry("1'1 a"), entry("1'2 b"))
    const peer = (...more: LogEntry[]) => {
      const { info, missing } = shardLog("1'2", entry("1'1 a"), entry("1'2 b"), ...more)
      processPeerLog(log, info, part(entry("1'1 a"), entry("1'2 b"), ...more), missing)
      return { lastUpdate: eversionString(info.lastUpdate), missing: show(missing) }
    }
    expect(peer(entry("2'3 a 1'1"), entry("2'4 -b 1'2"))).toEqual({ lastUpdate: "1'2", missing: [] })
    expect(peer(entry("2'3 a 1'1", false))).toEqual({ lastUpdate: "1'2", missing: ["a need 1'1 have 0'0"] })
  })
})
