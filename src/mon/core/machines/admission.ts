// `machine announce`, `join` and `update`. A machine declares its daemons and receives names, ids and keys for them.
//
// - A request is fully validated before anything changes, and repeating it has no further effect.
// - A machine receives only the keys of its own daemons. The monitors' key is sent only by `join`, to a machine that runs a monitor.
// - A machine that is admitted but never confirms that it has saved the reply (`update`) is removed again.

import {
  type Announcement,
  DAEMON_KINDS,
  type DaemonKind,
  isMachineName,
  type JoinReply,
  type JoinRequest,
  type SharedSettings,
} from '../../../base/commands/machine-types.ts'
import type { Replies } from '../../../base/commands/replies.ts'
import { DAEMON_CAPS, equalBytes, fromUtf8, machineEntity, requireFormat, SepiolaError, unlessMalformed, utf8 } from '../../../base/mod.ts'
import type { Entity } from '../auth/entities.ts'
import { invalid, mapOf, missing, text } from '../commands/args.ts'
import { committed } from '../common/command-output.ts'
import type { CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import { type MachineDependencies, monHostsOf, run } from './dependencies.ts'
import { startingGateways } from './gateways.ts'
import { osdsOf } from './overview.ts'
import type { MachineRecord } from './records.ts'
import { spreadReplicas } from './replica-placement.ts'
import { kindsOf } from './tokens.ts'

const MACHINES_MAX = 1000
export const OSDS_MAX = 100
const SERVERS_MAX = 16
const REQUEST_BYTES_MAX = 1 << 20
const RESERVED_MS = 600_000
const PLURALS: Readonly<Record<DaemonKind, string>> = { mon: 'monitors', osd: 'OSDs', mds: 'metadata servers', rgw: 'gateways' }

const isText = (value: unknown): value is string => typeof value === 'string'
export const isUuid = (value: unknown): boolean => isText(value) && /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(value)
const isHost = (value: unknown): boolean => isText(value) && /^[\w.:-]{1,253}$/.test(value)
const isCount = (value: unknown): boolean => Number.isInteger(value) && (value as number) >= 0 && (value as number) <= SERVERS_MAX
const isListOf = (is: (one: unknown) => boolean, value: unknown): boolean => Array.isArray(value) && value.every(is)

/** Parses the JSON input of a command. @throws SepiolaError EINVAL naming the first invalid field. */
export function dataOf<T>({ args, data }: CommandRequest, checks: { readonly [Field in keyof T]?: (value: unknown) => boolean }): T {
  const value = unlessMalformed<Record<string, unknown>>(() => ({ ...JSON.parse(fromUtf8(data.subarray(0, REQUEST_BYTES_MAX))) }))
  if (!value) throw invalid(`'${args.prefix}' is an internal command; run 'sepiola up' or 'sepiola join' instead`)
  for (const [field, is] of Object.entries<((value: unknown) => boolean) | undefined>(checks)) {
    if (!is?.(value[field]))
      throw invalid(
        `invalid '${args.prefix}' request: field '${field}' is missing or invalid; check that all machines run the same version of Sepiola`,
      )
  }
  return value as T
}
function isS3Change(change: JoinRequest['s3']): boolean {
  const { region, accessKeyId, secretAccessKey } = { ...change?.settings } as Record<string, unknown>
  return [region, accessKeyId, secretAccessKey].every(isText) && isListOf(isText, change?.names)
}
const joinRequestOf = (request: CommandRequest): JoinRequest =>
  dataOf<JoinRequest>(request, {
    uuid: isUuid,
    key: (key) => isText(key) && /^[A-Za-z0-9+/]{43}=$/.test(key),
    name: (name) => isText(name) && isMachineName(name),
    host: isHost,
    mons: isCount,
    mds: isCount,
    rgw: isCount,
    osds: (osds) =>
      isListOf(isUuid, osds) && (osds as string[]).length <= OSDS_MAX && new Set(osds as string[]).size === (osds as string[]).length,
    publicKey: (key) => key === undefined || isText(key),
    s3: (s3) => s3 === undefined || isS3Change(s3 as JoinRequest['s3']),
  })

const revisionOf = ({ s3 }: SharedSettings): number => s3?.revision ?? 0
const withS3 = (charter: SharedSettings, s3: SharedSettings['s3'], names: readonly string[]): SharedSettings => ({
  ...charter,
  s3,
  tls: charter.tls && { ...charter.tls, names },
})

export function announce({ records }: MachineDependencies, request: CommandRequest, { fsid }: MonContext): CommandResult {
  const isIds = (ids: unknown): boolean => isListOf(isText, ids)
  const { name, host, mons, osds, mdss, rgws, charter, authorityKey } = dataOf<Announcement>(request, {
    name: isText,
    host: isText,
    mons: isIds,
    mdss: isIds,
    rgws: isIds,
    osds: (osds) => isListOf((osd) => Number.isInteger((osd as { id?: unknown } | null)?.id), osds),
    charter: (charter) => typeof (charter as SharedSettings | null)?.options === 'object',
  })
  const others = records.machines.filter(({ uuid }) => uuid !== fsid)
  if (records.get('spread') && others.length === records.machines.length)
    throw new SepiolaError('ENOENT', `machine ${name} has been removed from the cluster; to join again, use a new data directory`)
  if (others.some((other) => other.name === name))
    throw new SepiolaError('EEXIST', `another machine in the cluster is already named ${name}`)
  for (const before of records.machines) if (before.uuid === fsid && before.name !== name) records.set(`machine/${before.name}`, undefined)
  // A disk may have moved to another machine since this machine last started.
  const own = osds.filter(({ id, uuid }) => !others.some((other) => other.osds.some((osd) => osd.id === id && osd.uuid === uuid)))
  records.set(`machine/${name}`, {
    uuid: fsid,
    name,
    host,
    mons,
    osds: own,
    mdss,
    rgws,
    kinds: DAEMON_KINDS,
    gateways: startingGateways(rgws),
  })
  const kept = records.get('charter')?.charter
  // Another machine has changed the S3 settings. The reply has them, and the first machine announces again.
  const newer = kept && revisionOf(kept) > revisionOf(charter) ? kept : undefined
  records.set('charter', { charter: newer ? withS3(charter, newer.s3, newer.tls?.names ?? []) : charter, authorityKey })
  return { rc: 0, outs: '', out: newer ? JSON.stringify(newer.s3) : '', afterCommit: records.hasPending }
}

/** Returns an unused name, so that machines with the same host name still become separate CRUSH hosts. */
function freeName({ records, osdmap, auth }: MachineDependencies, { name, insists }: JoinRequest): string {
  const { crush } = osdmap.pending
  const isFree = (one: string): boolean => {
    const bucket = crush.itemId(one)
    // An administrator may have created an empty host bucket in the right rack for this machine.
    const isWaiting = bucket === undefined || (crush.typeName(crush.itemType(bucket)) === 'host' && crush.devicesUnder(bucket).length === 0)
    return isWaiting && !records.get(`machine/${one}`) && !auth.newest(machineEntity(one))
  }
  if (isFree(name)) return name
  if (insists)
    throw new SepiolaError('EEXIST', `a machine or CRUSH bucket named ${name} already exists; choose another name with --machine`)
  for (let n = 2; ; n++) if (isFree(`${name.slice(0, 42)}-${n}`)) return `${name.slice(0, 42)}-${n}`
}

export function join(parts: MachineDependencies, request: CommandRequest, context: MonContext): CommandResult {
  const { records, auth } = parts
  const kinds = kindsOf(parts, request.who, context)
  const joinRequest = joinRequestOf(request)
  mapOf(parts.osdmap)
  const { uuid, host } = joinRequest
  const known = records.machines.find((machine) => machine.uuid === uuid)
  const key = known && auth.newest(machineEntity(known.name))?.key
  if (known && !(key && equalBytes(key, Buffer.from(joinRequest.key, 'base64'))))
    throw new SepiolaError(
      'EACCES',
      `cannot join: machine ${known.name} has already joined with a different key; to join as a new machine, use a new data directory`,
    )
  if (!known && records.machines.length >= MACHINES_MAX)
    throw new SepiolaError('ENOSPC', `cannot join: the cluster has reached the limit of ${MACHINES_MAX} machines`)
  const before = known ?? { uuid, name: freeName(parts, joinRequest), host, mons: [], osds: [], mdss: [], rgws: [], kinds: [] }
  if (joinRequest.mons > 0 && !kinds.includes('mon')) throw kindNotAllowed('mon')
  const reservedUntilMs = known && !known.reservedUntilMs ? undefined : context.nowMs + RESERVED_MS
  const all = DAEMON_KINDS.filter((kind) => kinds.includes(kind) || known?.kinds.includes(kind))
  return admit(parts, { ...before, kinds: all, reservedUntilMs }, joinRequest, context, true)
}

/** After a recovery from one monitor, the OSD map may have OSDs of this machine that were created after its record was last stored. */
function forgottenOsds(parts: MachineDependencies, known: MachineRecord, { osds }: JoinRequest): MachineRecord['osds'] {
  if (!parts.monmap.map.recovery) return []
  return osdsOf(parts, known)
    .map((id) => ({ id, uuid: parts.osdmap.pending.osd(id)?.uuid ?? '' }))
    .filter(({ uuid }) => osds.includes(uuid) && !known.osds.some((osd) => osd.uuid === uuid))
}

export function update(parts: MachineDependencies, request: CommandRequest, context: MonContext): CommandResult {
  const name = text(request, 'name')
  const joinRequest = joinRequestOf(request)
  const known = parts.records.get(`machine/${name}`)
  if (known?.uuid !== joinRequest.uuid || known.uuid === context.fsid)
    throw missing(`this machine has not joined the cluster as ${name}; run 'sepiola join' first`)
  if (known.reservedUntilMs) context.clog('info', `machine ${name} has joined at ${joinRequest.host}`)
  const osds = [...known.osds, ...forgottenOsds(parts, known, joinRequest)]
  const result = admit(parts, { ...known, osds, reservedUntilMs: undefined }, { ...joinRequest, mons: 0 }, context, false)
  spreadReplicas(parts, context)
  return result
}

export const kindNotAllowed = (kind: DaemonKind): SepiolaError =>
  new SepiolaError('EACCES', `the join token does not allow ${PLURALS[kind]}; create a token that does with 'sepiola machine token create'`)

/** Only a machine with a gateway may change the S3 settings. It already has the S3 keys, and access to every bucket and user. */
function changedCharter({ osdmap }: MachineDependencies, charter: SharedSettings, { s3, rgw }: JoinRequest): SharedSettings {
  if (!s3) return charter
  if (rgw === 0) throw new SepiolaError('EACCES', 'cannot change the S3 settings: only a machine that runs a gateway may change them')
  requireFormat(mapOf(osdmap), 3, 'changing the S3 settings on a machine that has joined')
  if (s3.settings.revision !== revisionOf(charter) + 1)
    throw new SepiolaError('EAGAIN', 'cannot change the S3 settings: another machine has just changed them; try again')
  return withS3(charter, s3.settings, s3.names)
}

/** @param before The machine's record before this request. */
function admit(
  parts: MachineDependencies,
  before: MachineRecord,
  requested: JoinRequest,
  context: MonContext,
  isJoin: boolean,
): CommandResult {
  const { records, auth, codec, osdmap } = parts
  const { name } = before
  const kept = records.get('charter')
  if (!kept) throw new SepiolaError('EAGAIN', "the cluster's first machine is still starting; try again in a moment")
  const wanted = { osd: requested.osds.length, mds: requested.mds, rgw: requested.rgw }
  for (const kind of ['osd', 'mds', 'rgw'] as const) if (wanted[kind] > 0 && !before.kinds.includes(kind)) throw kindNotAllowed(kind)
  const newOsds = requested.osds.filter((uuid) => !before.osds.some((osd) => osd.uuid === uuid))
  if (osdmap.pending.osds.some(({ uuid }) => newOsds.includes(uuid)))
    throw new SepiolaError(
      'EEXIST',
      'cannot add an OSD: its UUID is already used by an OSD on another machine; do not copy OSD directories between machines',
    )
  const { authorityKey } = kept
  const charter = isJoin ? kept.charter : changedCharter(parts, kept.charter, requested)
  const { tls } = charter
  if (requested.publicKey !== undefined && !(tls && authorityKey && parts.certify)) {
    const why = "the monitors cannot sign this machine's certificate because they do not have the CA's private key"
    throw invalid(`${why}; pass a certificate signed by the cluster's CA with --tls-cert and --tls-key`)
  }
  const certificate =
    tls && authorityKey && requested.publicKey !== undefined
      ? parts.certify?.({ ca: tls.ca, key: authorityKey }, requested.publicKey, [requested.host, ...tls.names])
      : undefined

  const ids = (count: number): string[] => Array.from({ length: count }, (_, i) => `${name}-${String.fromCharCode(97 + i)}`)
  const made = newOsds.map((uuid) => ({ id: Number(run(parts, context, { prefix: 'osd new', uuid })), uuid }))
  // Purged OSDs stay in the record while the machine still lists them, so that they are not re-created.
  const isThere = ({ id, uuid }: MachineRecord['osds'][number]): boolean => osdmap.pending.osd(id)?.uuid === uuid
  const osds = [...before.osds.filter((osd) => isThere(osd) || requested.osds.includes(osd.uuid)), ...made]
  const mons = ids(Math.max(requested.mons, before.mons.length))
  const rgws = ids(requested.rgw)
  const gateways = requested.isStarting === true ? startingGateways(rgws) : before.gateways
  const machine: MachineRecord = { ...before, host: requested.host, mons, osds, mdss: ids(requested.mds), rgws, gateways }
  const keyring = new Map<string, Entity>()
  const give = (entity: string, kind: DaemonKind, isNew = false): void => {
    if (isNew) run(parts, context, { prefix: 'auth rm', entity })
    if (!auth.newest(entity)) run(parts, context, { prefix: 'auth add', entity, caps: Object.entries(DAEMON_CAPS[kind]).flat() })
    keyring.set(entity, { key: (auth.newest(entity) as Entity).key, caps: {} })
  }
  for (const osd of osds.filter(isThere)) give(`osd.${osd.id}`, 'osd', made.includes(osd))
  for (const id of machine.mdss) give(`mds.${id}`, 'mds', !before.mdss.includes(id))
  for (const id of machine.rgws) give(`client.rgw.${id}`, 'rgw', !before.rgws.includes(id))
  for (const entity of serverEntities(before)) if (!keyring.has(entity)) run(parts, context, { prefix: 'auth rm', entity })
  if (isJoin && requested.mons > 0 && parts.monitorsKey) keyring.set('mon.', parts.monitorsKey)
  if (!auth.newest(machineEntity(name))) addMachineKey(parts, name, requested.key, context)
  if (!isJoin && requested.mds > 0) makeFirstFileSystem(parts, context)
  records.set(`machine/${name}`, machine)
  records.set('charter', { charter, authorityKey })
  if (!isJoin && !records.get('spread')) records.set('spread', { size: charter.size })
  const admission: JoinReply = {
    fsid: context.fsid,
    name,
    mons,
    osds: osds.filter(isThere),
    mdss: machine.mdss,
    rgws: machine.rgws,
    keyring: codec.format(keyring),
    monHosts: monHostsOf(parts),
    charter: requested.rgw > 0 ? charter : { ...charter, s3: undefined },
    certificate,
  }
  return committed('', JSON.stringify(admission satisfies Replies['machine join'] & Replies['machine update']))
}

export const serverEntities = ({ mdss, rgws }: MachineRecord): string[] => [
  ...mdss.map((id) => `mds.${id}`),
  ...rgws.map((id) => `client.rgw.${id}`),
]

/**
 * The machine's key can read the cluster state, and update, drain or remove its own machine. Its empty OSD and MDS capabilities let it
 * connect to those daemons and get a permission error.
 */
function addMachineKey(parts: MachineDependencies, name: string, key: string, context: MonContext): void {
  const own = ['update', 'drain', 'rm'].map((verb) => `allow command "machine ${verb}" with name="${name}"`)
  const entity = machineEntity(name)
  const entry = { key: Buffer.from(key, 'base64'), caps: { mon: ['allow r', ...own].join(', '), osd: '', mds: '' } }
  run(parts, context, { prefix: 'auth add', entity }, utf8(parts.codec.format(new Map([[entity, entry]]))))
}

/** Creates a file system only if the cluster has never had one. */
function makeFirstFileSystem(parts: MachineDependencies, context: MonContext): void {
  const { next_fscid } = JSON.parse(run(parts, context, { prefix: 'fs dump', format: 'json' })) as { next_fscid: number }
  if (next_fscid === 1) run(parts, context, { prefix: 'fs volume create', name: 'cephfs' })
}
