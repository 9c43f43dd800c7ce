// `machine announce`, `join` and `update`: machines say what they run, and are given names, ids and keys for it.
//
// - All is checked before anything is changed, and an application that is made again changes nothing more.
// - A machine is given no key but those of its own daemons. The monitors' key goes to one that brings a monitor, and by `join` alone.
// - One that is admitted and never says that it has kept what it was given (`update`) is forgotten again.
import { DAEMON_CAPS, equalBytes, fromUtf8, machineEntity, SepiolaError, utf8 } from '../../../base/mod.ts'
import type { Entity } from '../auth/service.ts'
import { invalid, mapOf, missing, text } from '../commands/args.ts'
import { committed } from '../common/command-output.ts'
import type { CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import { type MachineDependencies, monHostsOf, run } from './dependencies.ts'
import type { MachineRecord } from './records.ts'
import { spreadReplicas } from './replica-placement.ts'
import { kindsOf } from './tokens.ts'
import {
  type Announcement,
  DAEMON_KINDS,
  type DaemonKind,
  isMachineName,
  type JoinReply,
  type JoinRequest,
  type SharedSettings,
} from './types.ts'

const MACHINES_MAX = 1000
const OSDS_MAX = 100
const SERVERS_MAX = 16
const REQUEST_BYTES_MAX = 1 << 20
const RESERVED_MS = 600_000
const PLURALS: Readonly<Record<DaemonKind, string>> = { mon: 'monitors', osd: 'OSDs', mds: 'metadata servers', rgw: 'gateways' }

const isText = (value: unknown): value is string => typeof value === 'string'
const isUuid = (value: unknown): boolean => isText(value) && /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(value)
const isHost = (value: unknown): boolean => isText(value) && /^[\w.:-]{1,253}$/.test(value)
const isCount = (value: unknown): boolean => Number.isInteger(value) && (value as number) >= 0 && (value as number) <= SERVERS_MAX
const isListOf = (is: (one: unknown) => boolean, value: unknown): boolean => Array.isArray(value) && value.every(is)

/** The JSON that comes with a command. @throws SepiolaError EINVAL naming the first field that is wrong. */
function dataOf<T>({ args, data }: CommandRequest, checks: { readonly [Field in keyof T]?: (value: unknown) => boolean }): T {
  let value: Record<string, unknown>
  try {
    value = { ...JSON.parse(fromUtf8(data.subarray(0, REQUEST_BYTES_MAX))) }
  } catch {
    throw invalid(`'${args.prefix}' is what 'sepiola up' and 'sepiola join' send: run one of these`)
  }
  for (const [field, is] of Object.entries<((value: unknown) => boolean) | undefined>(checks)) {
    if (!is?.(value[field])) throw invalid(`'${args.prefix}' was given no valid '${field}'`)
  }
  return value as T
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
    throw new SepiolaError('ENOENT', `the machine ${name} has been removed from the cluster: to join again, use a new directory`)
  if (others.some((other) => other.name === name)) throw new SepiolaError('EEXIST', `another machine of the cluster is named ${name}`)
  for (const before of records.machines) if (before.uuid === fsid && before.name !== name) records.set(`machine/${before.name}`, undefined)
  records.set(`machine/${name}`, { uuid: fsid, name, host, mons, osds, mdss, rgws, kinds: DAEMON_KINDS })
  records.set('charter', { charter, authorityKey })
  return { rc: 0, outs: '', out: '', afterCommit: records.hasPending }
}

/** Machines that call themselves the same are hosts of their own all the same. */
function freeName({ records, osdmap, auth }: MachineDependencies, { name, insists }: JoinRequest): string {
  const { crush } = osdmap.pending
  const isFree = (one: string): boolean => {
    const bucket = crush.itemId(one)
    // An empty host may have been put into its rack for the machine.
    const isWaiting = bucket === undefined || (crush.typeName(crush.itemType(bucket)) === 'host' && crush.devicesUnder(bucket).length === 0)
    return isWaiting && !records.get(`machine/${one}`) && !auth.newest(machineEntity(one))
  }
  if (isFree(name)) return name
  if (insists)
    throw new SepiolaError('EEXIST', `the cluster has a machine or a CRUSH bucket named ${name}: choose another name with --machine`)
  for (let n = 2; ; n++) if (isFree(`${name.slice(0, 42)}-${n}`)) return `${name.slice(0, 42)}-${n}`
}

export function join(parts: MachineDependencies, request: CommandRequest, context: MonContext): CommandResult {
  const { records, auth } = parts
  const kinds = kindsOf(parts, request.who, context)
  const application = joinRequestOf(request)
  mapOf(parts.osdmap)
  const { uuid, host } = application
  const known = records.machines.find((machine) => machine.uuid === uuid)
  const key = known && auth.newest(machineEntity(known.name))?.key
  if (known && !(key && equalBytes(key, Buffer.from(application.key, 'base64'))))
    throw new SepiolaError('EACCES', `the machine ${known.name} has another key`)
  if (!known && records.machines.length >= MACHINES_MAX) throw new SepiolaError('ENOSPC', `the cluster has ${MACHINES_MAX} machines`)
  const before = known ?? { uuid, name: freeName(parts, application), host, mons: [], osds: [], mdss: [], rgws: [], kinds: [] }
  if (application.mons > 0 && !kinds.includes('mon')) throw kindNotAllowed('mon')
  const reservedUntilMs = known && !known.reservedUntilMs ? undefined : context.nowMs + RESERVED_MS
  const all = DAEMON_KINDS.filter((kind) => kinds.includes(kind) || known?.kinds.includes(kind))
  return admit(parts, { ...before, kinds: all, reservedUntilMs }, application, context, true)
}

export function update(parts: MachineDependencies, request: CommandRequest, context: MonContext): CommandResult {
  const name = text(request, 'name')
  const application = joinRequestOf(request)
  const known = parts.records.get(`machine/${name}`)
  if (known?.uuid !== application.uuid || known.uuid === context.fsid) throw missing(`no machine has joined as ${name}`)
  if (known.reservedUntilMs) context.clog('info', `machine ${name} has joined at ${application.host}`)
  const result = admit(parts, { ...known, reservedUntilMs: undefined }, { ...application, mons: 0 }, context, false)
  spreadReplicas(parts, context)
  return result
}

const kindNotAllowed = (kind: DaemonKind): SepiolaError =>
  new SepiolaError('EACCES', `the token was not made for ${PLURALS[kind]}: 'sepiola machine token create' makes one that is`)

/** @param before the machine with the daemons that it has had. */
function admit(parts: MachineDependencies, before: MachineRecord, asked: JoinRequest, context: MonContext, isJoin: boolean): CommandResult {
  const { records, auth, codec, osdmap } = parts
  const { name } = before
  const kept = records.get('charter')
  if (!kept) throw new SepiolaError('EAGAIN', 'the first machine of the cluster is still starting: try again in a moment')
  const wanted = { osd: asked.osds.length, mds: asked.mds, rgw: asked.rgw }
  for (const kind of ['osd', 'mds', 'rgw'] as const) if (wanted[kind] > 0 && !before.kinds.includes(kind)) throw kindNotAllowed(kind)
  const newOsds = asked.osds.filter((uuid) => !before.osds.some((osd) => osd.uuid === uuid))
  if (osdmap.pending.osds.some(({ uuid }) => newOsds.includes(uuid)))
    throw new SepiolaError('EEXIST', 'an OSD of another machine has that uuid')
  const { charter, authorityKey } = kept
  const { tls } = charter
  if (asked.publicKey !== undefined && !(tls && authorityKey && parts.certify)) {
    const why = "the monitors have no authority's key to sign this machine's certificate with"
    throw invalid(`${why}: bring one with --tls-cert and --tls-key, signed by the cluster's CA`)
  }
  const certificate =
    tls && authorityKey && asked.publicKey !== undefined
      ? parts.certify?.({ ca: tls.ca, key: authorityKey }, asked.publicKey, [asked.host, ...tls.names])
      : undefined

  const ids = (count: number): string[] => Array.from({ length: count }, (_, i) => `${name}-${String.fromCharCode(97 + i)}`)
  const made = newOsds.map((uuid) => ({ id: Number(run(parts, context, { prefix: 'osd new', uuid })), uuid }))
  // Those that have been purged stay on record for as long as the machine names them: they are not made anew.
  const isThere = ({ id, uuid }: MachineRecord['osds'][number]): boolean => osdmap.pending.osd(id)?.uuid === uuid
  const osds = [...before.osds.filter((osd) => isThere(osd) || asked.osds.includes(osd.uuid)), ...made]
  const mons = ids(Math.max(asked.mons, before.mons.length))
  const machine: MachineRecord = { ...before, host: asked.host, mons, osds, mdss: ids(asked.mds), rgws: ids(asked.rgw) }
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
  if (isJoin && asked.mons > 0 && parts.monitorsKey) keyring.set('mon.', parts.monitorsKey)
  if (!auth.newest(machineEntity(name))) addMachineKey(parts, name, asked.key, context)
  if (!isJoin && asked.mds > 0) makeFirstFileSystem(parts, context)
  records.set(`machine/${name}`, machine)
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
    charter: asked.rgw > 0 ? charter : { ...charter, s3: undefined },
    certificate,
  }
  return committed('', JSON.stringify(admission))
}

export const serverEntities = ({ mdss, rgws }: MachineRecord): string[] => [
  ...mdss.map((id) => `mds.${id}`),
  ...rgws.map((id) => `client.rgw.${id}`),
]

/** It may look at the cluster, and change or end its own part in it. OSDs and metadata servers let it in, to tell it that it may do nothing. */
function addMachineKey(parts: MachineDependencies, name: string, key: string, context: MonContext): void {
  const own = ['update', 'drain', 'rm'].map((verb) => `allow command "machine ${verb}" with name="${name}"`)
  const entity = machineEntity(name)
  const entry = { key: Buffer.from(key, 'base64'), caps: { mon: ['allow r', ...own].join(', '), osd: '', mds: '' } }
  run(parts, context, { prefix: 'auth add', entity }, utf8(parts.codec.format(new Map([[entity, entry]]))))
}

/** Where there has ever been a file system, none is made. */
function makeFirstFileSystem(parts: MachineDependencies, context: MonContext): void {
  const { next_fscid } = JSON.parse(run(parts, context, { prefix: 'fs dump', format: 'json' })) as { next_fscid: number }
  if (next_fscid === 1) run(parts, context, { prefix: 'fs volume create', name: 'cephfs' })
}
