// A summary of an OSD and its PGs, for tests and inspection.
import { osdsOf, type PastInterval } from '../core/mod.ts'
import type { Pg } from '../pg/pg.ts'

export interface OsdDump {
  readonly osd: number
  readonly epoch: number
  readonly state: string
  readonly pgs: readonly {
    readonly pgid: string
    readonly state: string
    readonly up: readonly number[]
    readonly acting: readonly number[]
    readonly info: object
    readonly past: readonly PastInterval[]
    readonly missing: number
    readonly log: number
  }[]
}

export function dumpOsd({
  whoami,
  epoch,
  state,
  pgs,
}: {
  readonly whoami: number
  readonly epoch: number
  readonly state: string
  readonly pgs: ReadonlyMap<string, Pg>
}): OsdDump {
  const rows = [...pgs.values()].map((pg) => ({
    pgid: pg.cid,
    state: pg.recovery.states().join('+'),
    up: osdsOf(pg.core, pg.core.now.up),
    acting: osdsOf(pg.core, pg.core.now.acting),
    info: pg.core.info,
    past: pg.core.past,
    missing: pg.core.missing.size,
    log: pg.core.log.size,
  }))
  return { osd: whoami, epoch, state, pgs: rows }
}
