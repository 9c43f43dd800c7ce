// Monitor commands on Ceph's protocol. Most are sent as they are. The table has the commands that Ceph's monitors take in another form.
import { EMPTY_BYTES, errno, errorText, utf8 } from '../../base/mod.ts'
import { decode, type Input, u64 } from '../../ceph/encoding/mod.ts'
import { type POOL_OP, PoolOp } from '../../ceph/mod.ts'
import { ANY_HOST, type OSDMap, type Pool, parseInstance } from '../../maps/mod.ts'
import type { CallOptions, CommandResult } from '../types.ts'

type Args = Readonly<Record<string, unknown>>

export interface CommandHost {
  monCommand(args: object, data: Uint8Array | undefined, call: CallOptions): Promise<CommandResult>
  /** Runs a command on the monitor of the current session. */
  tellCurrent(args: object, call: CallOptions): Promise<CommandResult>
  poolOp(request: Input<typeof POOL_OP.front>, call: CallOptions): Promise<{ result: number; output: Uint8Array | undefined }>
  newestMap(call: CallOptions): Promise<OSDMap>
}
type Translation = (host: CommandHost, args: Args, call: CallOptions) => Promise<CommandResult>

/** The arguments of the type CephFloat. Ceph refuses them if they are written as integers. */
const FLOATS: ReadonlySet<string> = new Set(['expire', 'max_change', 'ratio', 'target_size_ratio', 'weight'])

export function commandText(args: object): string {
  const fields = Object.entries(args).flatMap(([name, value]) => {
    const text = FLOATS.has(name) && Number.isSafeInteger(value) ? `${value}.0` : JSON.stringify(value)
    return text === undefined ? [] : [`${JSON.stringify(name)}:${text}`]
  })
  return `{${fields.join(',')}}`
}

const failure = (rc: number, outs: string): CommandResult => ({ rc, outs, out: EMPTY_BYTES })
const success = (json: object): CommandResult => ({ rc: 0, outs: '', out: utf8(JSON.stringify(json)) })

const blocklist =
  (blocklistop: string): Translation =>
  async (host, args, call) =>
    blocklistop === 'add' && parseInstance(String(args['addr']))?.host === ANY_HOST
      ? failure(-errno.EINVAL, `cannot blocklist ${args['addr']}: Ceph matches the client's real host, not ${ANY_HOST}`)
      : host.monCommand({ ...args, prefix: 'osd blocklist', blocklistop }, undefined, call)

const ofPool =
  (run: (pool: Pool, ...rest: Parameters<Translation>) => Promise<CommandResult>): Translation =>
  async (host, args, call) => {
    const pool = (await host.newestMap(call)).poolByName(String(args['pool']))
    return pool ? run(pool, host, args, call) : failure(-errno.ENOENT, `pool '${args['pool']}' does not exist`)
  }
const snapshotFailure = (result: number, verb: string, pool: Pool): CommandResult =>
  failure(result, `cannot ${verb} a self-managed snapshot in pool '${pool.name}': ${errorText(result)}`)
const snapIdOf = (pool: Pool | undefined, name: unknown): number | undefined => pool?.poolSnaps.find((snap) => snap.name === name)?.id

const translations: Readonly<Record<string, Translation>> = {
  mon_status: (host, args, call) => host.tellCurrent(args, call),
  'osd blocklist add': blocklist('add'),
  'osd blocklist rm': blocklist('rm'),
  'osd pool selfmanaged-snap create': ofPool(async (pool, host, _, call) => {
    const { result, output = EMPTY_BYTES } = await host.poolOp({ op: PoolOp.createOwnSnap, pool: pool.id }, call)
    return result < 0 ? snapshotFailure(result, 'create', pool) : success({ snapid: decode(u64, output) })
  }),
  'osd pool selfmanaged-snap rm': ofPool(async (pool, host, { snapid }, call) => {
    // Ceph would accept an id that it has not allocated yet, and later hand out the id of that removed snapshot.
    if (!Number.isSafeInteger(snapid) || (snapid as number) < 1 || (snapid as number) > pool.snapSeq)
      return failure(-errno.ENOENT, `pool '${pool.name}' has no snapshot ${snapid}`)
    const { result } = await host.poolOp({ op: PoolOp.deleteOwnSnap, pool: pool.id, snap: snapid as number }, call)
    return result < 0 ? snapshotFailure(result, 'remove', pool) : success({})
  }),
  // Ceph's monitors print no JSON for these two commands.
  'osd pool mksnap': ofPool(async (pool, host, args, call) => {
    const reply = await host.monCommand(args, undefined, call)
    if (reply.rc < 0 || args['format'] !== 'json') return reply
    const snapid = snapIdOf((await host.newestMap(call)).pools.get(pool.id), args['snap'])
    return { ...success({ snapid, created: snapIdOf(pool, args['snap']) === undefined }), outs: reply.outs }
  }),
  'osd pool rmsnap': ofPool(async (pool, host, args, call) => {
    const reply = await host.monCommand(args, undefined, call)
    if (reply.rc < 0 || args['format'] !== 'json') return reply
    return { ...success({ removed: snapIdOf(pool, args['snap']) !== undefined }), outs: reply.outs }
  }),
}

export function runCommand(host: CommandHost, args: Args, data: Uint8Array | undefined, call: CallOptions): Promise<CommandResult> {
  const prefix = String(args['prefix'])
  return Object.hasOwn(translations, prefix) ? (translations[prefix] as Translation)(host, args, call) : host.monCommand(args, data, call)
}
