// FSMap: the file systems with their pools and ranks, and all registered MDS daemons, at one epoch. It is immutable, so edits create
// copies.
import { pb } from '../../proto/mod.ts'
import type { MapAddr } from './types.ts'

/** The state of an MDS, using Ceph's names. */
export type MdsState =
  | 'up:boot'
  | 'up:standby'
  | 'up:creating'
  | 'up:replay'
  | 'up:reconnect'
  | 'up:rejoin'
  | 'up:clientreplay'
  | 'up:active'
  | 'up:stopping'
  | 'down:damaged'
  | 'down:dne'

/** An MDS daemon in the FSMap. */
export interface MdsInfo {
  /** The daemon's id: "a" for mds.a. */
  readonly name: string
  /** The global id of this process instance. It is never reused. */
  readonly gid: number
  readonly addr: MapAddr | undefined
  /** The instance address of the daemon's librados client, in the form that the OSDMap's blocklist uses. */
  readonly radosAddr: string
  readonly state: MdsState
  /** The rank that the daemon holds, or -1. */
  readonly rank: number
  /** The id of the file system whose rank the daemon holds, or 0. */
  readonly fscid: number
  /** Increases with each new holder of the rank. 0 if the daemon holds no rank. */
  readonly incarnation: number
  readonly stateSeq: number
  readonly bootMs: number
  /** The time at which the daemon was marked laggy (silent, with no standby to replace it). 0 if it is responsive. */
  readonly laggySinceMs: number
  /** The health warnings that the daemon reports, each as "CODE: text". */
  readonly health: readonly string[]
}

/** A file system in the FSMap. */
export interface MdsMap {
  readonly fscid: number
  readonly name: string
  /** The FSMap's epoch in which this file system last changed. */
  readonly epoch: number
  readonly createdMs: number
  readonly modifiedMs: number
  readonly dataPools: readonly number[]
  readonly metadataPool: number
  readonly maxMds: number
  readonly maxFileSize: number
  readonly sessionTimeoutMs: number
  readonly sessionAutocloseMs: number
  readonly failed: readonly number[]
  readonly damaged: readonly number[]
  readonly stopped: readonly number[]
  readonly isJoinable: boolean
  /** The OSDMap epoch that blocklists the previous holder of the rank. A new holder must have this epoch before it reads anything. */
  readonly lastFailureOsdEpoch: number
  /** The number of daemons that have held rank 0. */
  readonly incarnations: number
  readonly options: Readonly<Record<string, string>>
}

interface FsMapFields {
  readonly fsid: string
  readonly epoch: number
  readonly modifiedMs: number
  readonly nextFscid: number
  readonly filesystems: readonly MdsMap[]
  readonly daemons: readonly MdsInfo[]
}

const NOT_JOINABLE = 1

/** The file systems and MDS daemons of a cluster at one epoch. Immutable. */
export class FSMap implements FsMapFields {
  readonly fsid: string
  readonly epoch: number
  readonly modifiedMs: number
  /** The id for the next file system, starting at 1. Ids are never reused. */
  readonly nextFscid: number
  readonly filesystems: readonly MdsMap[]
  readonly daemons: readonly MdsInfo[]

  constructor(parts: FsMapFields) {
    this.fsid = parts.fsid
    this.epoch = parts.epoch
    this.modifiedMs = parts.modifiedMs
    this.nextFscid = parts.nextFscid
    this.filesystems = parts.filesystems
    this.daemons = parts.daemons
  }

  fsByName(name: string): MdsMap | undefined {
    return this.filesystems.find((fs) => fs.name === name)
  }
  fs(fscid: number): MdsMap | undefined {
    return this.filesystems.find((fs) => fs.fscid === fscid)
  }
  daemon(gid: number): MdsInfo | undefined {
    return this.daemons.find((mds) => mds.gid === gid)
  }
  daemonByName(name: string): MdsInfo | undefined {
    return this.daemons.find((mds) => mds.name === name)
  }
  /** Returns the daemon that holds a rank, in any state. */
  holder(fscid: number, rank = 0): MdsInfo | undefined {
    return this.daemons.find((mds) => mds.fscid === fscid && mds.rank === rank)
  }
  /** Returns the daemons that hold a file system's ranks, sorted by rank. */
  holders(fscid: number): MdsInfo[] {
    return this.daemons.filter((mds) => mds.fscid === fscid && mds.rank >= 0).sort((a, b) => a.rank - b.rank)
  }
  get standbys(): MdsInfo[] {
    return this.daemons.filter((mds) => mds.state === 'up:standby')
  }

  static fromPb(from: pb.FsMap.$Properties): FSMap {
    const m = new pb.FsMap(from)
    return new FSMap({
      fsid: m.fsid,
      epoch: m.epoch,
      modifiedMs: m.modifiedMs,
      nextFscid: Math.max(1, m.nextFscid),
      filesystems: m.filesystems.map(fsFromPb),
      daemons: m.daemons.map(mdsFromPb),
    })
  }
  static decode(bytes: Uint8Array): FSMap {
    return FSMap.fromPb(pb.FsMap.decode(bytes))
  }
  toPb(): pb.FsMap.$Properties {
    const { fsid, epoch, modifiedMs, nextFscid } = this
    return {
      fsid,
      epoch,
      modifiedMs,
      nextFscid,
      filesystems: this.filesystems.map((fs) => ({
        ...fs,
        dataPools: [...fs.dataPools],
        upRanks: this.holders(fs.fscid).map(({ rank }) => rank),
        failed: [...fs.failed],
        damaged: [...fs.damaged],
        stopped: [...fs.stopped],
        flags: fs.isJoinable ? 0 : NOT_JOINABLE,
        options: { ...fs.options },
      })),
      daemons: this.daemons.map((mds) => ({ ...mds, health: [...mds.health] })),
    }
  }
  encode(): Uint8Array {
    return pb.FsMap.encode(this.toPb())
  }
}

function fsFromPb(from: pb.MdsMap.$Properties): MdsMap {
  const m = new pb.MdsMap(from)
  return {
    fscid: m.fscid,
    name: m.name,
    epoch: m.epoch,
    createdMs: m.createdMs,
    modifiedMs: m.modifiedMs,
    dataPools: [...m.dataPools],
    metadataPool: m.metadataPool,
    maxMds: m.maxMds,
    maxFileSize: m.maxFileSize,
    sessionTimeoutMs: m.sessionTimeoutMs,
    sessionAutocloseMs: m.sessionAutocloseMs,
    failed: [...m.failed],
    damaged: [...m.damaged],
    stopped: [...m.stopped],
    isJoinable: (m.flags & NOT_JOINABLE) === 0,
    lastFailureOsdEpoch: m.lastFailureOsdEpoch,
    incarnations: m.incarnations,
    options: { ...m.options },
  }
}

function mdsFromPb(from: pb.MdsInfo.$Properties): MdsInfo {
  const m = new pb.MdsInfo(from)
  return {
    name: m.name,
    gid: m.gid,
    addr: m.addr?.host ? { host: m.addr.host, port: m.addr.port ?? 0, nonce: m.addr.nonce ?? 0 } : undefined,
    radosAddr: m.radosAddr,
    state: m.state as MdsState,
    rank: m.rank,
    fscid: m.fscid,
    incarnation: m.incarnation,
    stateSeq: m.stateSeq,
    bootMs: m.bootMs,
    laggySinceMs: m.laggySinceMs,
    health: [...m.health],
  }
}
