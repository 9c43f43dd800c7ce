// The monmap service: the monitors' names and addresses, and the commands about them and their quorum.
import { pb } from '../../../../proto/mod.ts'
import type { Replies } from '../../../base/commands/replies.ts'
import { stamp, version } from '../../../base/mod.ts'
import { answer } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext, MonService, StoreReader, StoreWrite } from '../common/service.ts'
import { handleJoin, type MonMapChanges, membershipCommands } from './membership.ts'
import { entryOf, type MonMapRecord, type Seat, type SeatedPlace, withPlaces } from './mon-addresses.ts'

export interface MonMapService extends MonService {
  /** The committed map with current addresses applied. Before the first commit, the map from mkfs. */
  readonly map: MonMapRecord
  /** The map exactly as committed, without address overrides. */
  readonly committed: MonMapRecord
  /** Returns true if this seat was in an earlier committed map but is not in the newest. */
  isRemoved(seat: Seat): boolean
  /** Returns the number of monitors at an epoch. */
  countAt(epoch: number): number | undefined
  /** Like `refresh`, for use during startup before a MonContext exists. */
  load(store: StoreReader): void
}

export const LATEST_MONMAP = ['monmap', 'latest'] as const

/** Whether a recovery from one monitor is in progress (recovery/service.ts). */
export const isCollectingMaps = ({ recovery }: MonMapRecord): boolean => Boolean(recovery?.epoch && !recovery.osdEpoch)

export function monMapWrites(map: MonMapRecord): StoreWrite[] {
  const value = pb.MonMap.encode(map)
  const [prefix, latest] = LATEST_MONMAP
  return [String(map.epoch), latest].map((key) => ({ op: 'put', prefix, key, value }))
}

/** @param places The monitors' current addresses, if they have moved. The first leader commits them to the map. */
export function createMonMapService(seed: MonMapRecord, places: readonly SeatedPlace[] = []): MonMapService {
  let map = withPlaces(seed, places)
  let stored = seed
  let history: MonMapRecord[] = []
  let pending: MonMapRecord | undefined
  let raw: Uint8Array | undefined

  const json = (context: MonContext) => ({
    epoch: map.epoch,
    fsid: map.fsid,
    modified: stamp(map.modifiedMs),
    created: stamp(map.createdMs),
    min_mon_release: 16,
    min_mon_release_name: 'pacific',
    election_strategy: 1,
    ...(isCollectingMaps(map) ? { is_recovering: true } : {}),
    mons: [...map.mons].map((m) => ({
      rank: m.rank ?? 0,
      name: m.name ?? '',
      addr: `${m.addr?.host}:${m.addr?.port}/${m.addr?.nonce ?? 0}`,
      public_addr: `${m.addr?.host}:${m.addr?.port}/${m.addr?.nonce ?? 0}`,
      public_addrs: { addrvec: [{ type: 'v2', addr: `${m.addr?.host}:${m.addr?.port}`, nonce: m.addr?.nonce ?? 0 }] },
      ...(m.grpcAddr ? { grpc_addr: `${m.grpcAddr.host}:${m.grpcAddr.port}` } : {}),
      priority: 0,
      weight: 0,
    })),
    quorum: ranks(context),
  })
  const ranks = (context: MonContext): number[] => context.quorum.map((name) => context.mons.find((m) => m.name === name)?.rank ?? -1)
  const ageSeconds = (context: MonContext): number =>
    context.quorumSinceMs === 0 ? 0 : Math.max(0, Math.floor((context.nowMs - context.quorumSinceMs) / 1000))

  const stat = (request: CommandRequest, context: MonContext): CommandResult => {
    const quorum = context.quorum.map((name) => ({ rank: context.mons.find((m) => m.name === name)?.rank ?? -1, name }))
    const json = { epoch: map.epoch, min_mon_release_name: 'pacific', num_mons: map.mons.length, leader: context.leader ?? '', quorum }
    return answer(request, json satisfies Replies['mon stat'], () => {
      const at = context.mons.map((m) => `${m.name}=${m.addr}`).join(',')
      const leader = context.mons.find((m) => m.name === context.leader)
      return `e${map.epoch}: ${map.mons.length} mons at {${at}}, election epoch ${context.electionEpoch}, leader ${leader?.rank ?? -1} ${leader?.name ?? ''}, quorum ${ranks(context).join(',')} ${context.quorum.join(',')}`
    })
  }
  const quorumStatus = (request: CommandRequest, context: MonContext): CommandResult => {
    const status = {
      election_epoch: context.electionEpoch,
      quorum: ranks(context),
      quorum_names: context.quorum,
      quorum_leader_name: context.leader ?? '',
      quorum_age: ageSeconds(context),
      monmap: json(context),
    }
    return answer(request, status satisfies Replies['quorum_status'], () => JSON.stringify(status))
  }
  const monStatus = (request: CommandRequest, context: MonContext): CommandResult => {
    const status = {
      name: context.name,
      rank: context.mons.find((m) => m.name === context.name)?.rank ?? -1,
      state: context.isLeader ? 'leader' : context.quorum.length > 0 ? 'peon' : 'electing',
      election_epoch: context.electionEpoch,
      quorum: ranks(context),
      quorum_age: ageSeconds(context),
      outside_quorum: context.mons.filter((m) => !context.quorum.includes(m.name)).map((m) => m.name),
      extra_probe_peers: [],
      sync_provider: [],
      monmap: json(context),
    }
    return answer(request, status satisfies Replies['mon_status'], () => JSON.stringify(status))
  }
  const dump = (request: CommandRequest, context: MonContext): CommandResult =>
    answer(
      request,
      json(context) satisfies Replies['mon dump'],
      () =>
        [
          `epoch ${map.epoch}`,
          `fsid ${map.fsid}`,
          `last_changed ${stamp(map.modifiedMs)}`,
          `created ${stamp(map.createdMs)}`,
          'min_mon_release 16 (pacific)',
          'election_strategy: 1',
          ...context.mons.map((m) => `${m.rank}: ${m.addr} mon.${m.name}`),
        ].join('\n'),
      `dumped monmap epoch ${map.epoch}`,
    )

  const load = (store: StoreReader): void => {
    const bytes = store.get(...LATEST_MONMAP)
    if (!bytes || bytes === raw) return
    raw = bytes
    stored = pb.MonMap.decode(bytes)
    map = withPlaces(stored, places)
    history = store.keys('monmap').map((key) => pb.MonMap.decode(store.get('monmap', key) as Uint8Array))
  }
  const isRemoved = (seat: Seat): boolean => !entryOf(map, seat) && history.some((one) => entryOf(one, seat))
  const changes: MonMapChanges = {
    get map() {
      return map
    },
    get isChanging() {
      return pending !== undefined
    },
    isRemoved,
    hasHad: (name) => history.some(({ mons }) => mons.some((m) => m.name === name)),
    propose(next) {
      pending = next
    },
  }

  const commands: Command[] = [
    ...membershipCommands(changes),
    { prefix: 'mon stat', description: 'summarize monitor status', args: [], permission: 'r', run: stat },
    { prefix: 'mon dump', description: 'show the monmap', args: [], permission: 'r', run: dump },
    {
      prefix: 'mon getmap',
      description: 'get the monmap in binary form',
      args: [],
      permission: 'r',
      run: () => ({ rc: 0, outs: `got monmap epoch ${map.epoch}`, out: pb.MonMap.encode(map) }),
    },
    { prefix: 'quorum_status', description: 'report the status of the monitor quorum', args: [], permission: 'r', run: quorumStatus },
    {
      prefix: 'mon_status',
      description: 'report the status of the monitor that handles the request',
      args: [],
      permission: 'r',
      run: monStatus,
    },
    {
      prefix: 'fsid',
      description: "show the cluster's id",
      args: [],
      permission: 'r',
      run: (request) => answer(request, { fsid: map.fsid }, map.fsid),
    },
    {
      prefix: 'version',
      description: "show the monitor's version",
      args: [],
      permission: 'r',
      run: (request) =>
        answer(request, { version: `sepiola version ${version}` } satisfies Replies['version'], `sepiola version ${version}`),
    },
    {
      prefix: 'time-sync-status',
      description: 'show time sync status (always empty, because leases do not depend on synchronised clocks)',
      args: [],
      permission: 'r',
      run: (request, context) => {
        const status = { time_skew_status: {}, timechecks: { epoch: context.electionEpoch, round: 0, round_status: 'finished' } }
        return answer(request, status, () => JSON.stringify(status, undefined, 4))
      },
    },
  ]

  return {
    name: 'monmap',
    commands,
    topics: ['monmap'],
    get map() {
      return map
    },
    get committed() {
      return stored
    },
    isRemoved,
    messages: ['MonJoin'],
    handle: (message, context) =>
      message.type === 'MonJoin' ? handleJoin(changes, message.from.slice('mon.'.length), message.body, context) : [],
    countAt: (epoch) => history.find((one) => one.epoch === epoch)?.mons.length,
    load,
    refresh: load,
    createInitial() {
      pending = withPlaces(seed, places)
    },
    onElected({ nowMs }: MonContext) {
      if (raw && map !== stored) pending = { ...map, epoch: (map.epoch ?? 0) + 1, modifiedMs: nowMs }
    },
    onDeposed() {
      pending = undefined
    },
    hasPending: () => pending !== undefined,
    takePending(): StoreWrite[] {
      const writes = pending ? monMapWrites(pending) : []
      pending = undefined
      return writes
    },
    versions: () => (raw ? { newest: map.epoch, oldest: 1 } : { newest: 0, oldest: 0 }),
    publish(_topic, start) {
      if (!raw || start > map.epoch) return undefined
      return { type: 'MonMaps', body: { map }, next: map.epoch + 1 }
    },
  }
}
