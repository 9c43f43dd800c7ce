// Made by scripts/gen-proto.ts. Do not edit.
export namespace sepiola {
  class CommandRequest {
    cmd: string
    data: Uint8Array
    constructor(properties?: CommandRequest.$Properties)
    static encode(message: CommandRequest.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CommandRequest
  }
  namespace CommandRequest {
    interface $Properties {
      cmd?: string | null
      data?: Uint8Array | null
    }
  }
  class CommandReply {
    rc: number
    outs: string
    out: Uint8Array
    constructor(properties?: CommandReply.$Properties)
    static encode(message: CommandReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CommandReply
  }
  namespace CommandReply {
    interface $Properties {
      rc?: number | null
      outs?: string | null
      out?: Uint8Array | null
    }
  }
  class SubscribeRequest {
    what: Subscription.$Properties[]
    constructor(properties?: SubscribeRequest.$Properties)
    static encode(message: SubscribeRequest.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): SubscribeRequest
  }
  namespace SubscribeRequest {
    interface $Properties {
      what?: Subscription.$Properties[] | null
    }
  }
  class MapUpdate {
    osdMaps?: OsdMaps.$Properties | null
    monMaps?: MonMaps.$Properties | null
    config?: ConfigUpdate.$Properties | null
    constructor(properties?: MapUpdate.$Properties)
    static encode(message: MapUpdate.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MapUpdate
  }
  namespace MapUpdate {
    interface $Properties {
      osdMaps?: OsdMaps.$Properties | null
      monMaps?: MonMaps.$Properties | null
      config?: ConfigUpdate.$Properties | null
    }
  }
  class StatusRequest {
    constructor(properties?: StatusRequest.$Properties)
    static encode(message: StatusRequest.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StatusRequest
  }
  namespace StatusRequest {
    interface $Properties {
    }
  }
  class StatusReply {
    fsid: string
    health: string
    quorum: string[]
    json: string
    constructor(properties?: StatusReply.$Properties)
    static encode(message: StatusReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StatusReply
  }
  namespace StatusReply {
    interface $Properties {
      fsid?: string | null
      health?: string | null
      quorum?: string[] | null
      json?: string | null
    }
  }
  class Op {
    code: number
    offset: number
    length: number
    dataLen: number
    name: string
    method: string
    exclusive: boolean
    keys: string[]
    after?: string | null
    max: number
    prefix: string
    until: string
    pairs: KeyValue.$Properties[]
    version: number
    cmp: number
    value: Uint8Array
    failOk: boolean
    cookie: number
    watchOp: number
    timeoutMs: number
    notifyId: number
    snap: number
    cmpMode: number
    opFlags: number
    src?: ObjectId.$Properties | null
    srcPool: number
    constructor(properties?: Op.$Properties)
    static encode(message: Op.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): Op
  }
  namespace Op {
    interface $Properties {
      code?: number | null
      offset?: number | null
      length?: number | null
      dataLen?: number | null
      name?: string | null
      method?: string | null
      exclusive?: boolean | null
      keys?: string[] | null
      after?: string | null
      max?: number | null
      prefix?: string | null
      until?: string | null
      pairs?: KeyValue.$Properties[] | null
      version?: number | null
      cmp?: number | null
      value?: Uint8Array | null
      failOk?: boolean | null
      cookie?: number | null
      watchOp?: number | null
      timeoutMs?: number | null
      notifyId?: number | null
      snap?: number | null
      cmpMode?: number | null
      opFlags?: number | null
      src?: ObjectId.$Properties | null
      srcPool?: number | null
    }
  }
  class OsdOp {
    reqid?: ReqId.$Properties | null
    epoch: number
    pg?: PgId.$Properties | null
    oid?: ObjectId.$Properties | null
    ops: Op.$Properties[]
    flags: number
    attempt: number
    snapSeq: number
    snaps: number[]
    mtimeMs: number
    traceparent: string
    constructor(properties?: OsdOp.$Properties)
    static encode(message: OsdOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdOp
  }
  namespace OsdOp {
    interface $Properties {
      reqid?: ReqId.$Properties | null
      epoch?: number | null
      pg?: PgId.$Properties | null
      oid?: ObjectId.$Properties | null
      ops?: Op.$Properties[] | null
      flags?: number | null
      attempt?: number | null
      snapSeq?: number | null
      snaps?: number[] | null
      mtimeMs?: number | null
      traceparent?: string | null
    }
  }
  class OpResult {
    rval: number
    dataLen: number
    size: number
    mtimeMs: number
    pairs: KeyValue.$Properties[]
    more: boolean
    value: Uint8Array
    version: number
    offset: number
    constructor(properties?: OpResult.$Properties)
    static encode(message: OpResult.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OpResult
  }
  namespace OpResult {
    interface $Properties {
      rval?: number | null
      dataLen?: number | null
      size?: number | null
      mtimeMs?: number | null
      pairs?: KeyValue.$Properties[] | null
      more?: boolean | null
      value?: Uint8Array | null
      version?: number | null
      offset?: number | null
    }
  }
  class AllocHint {
    expectedObjectSize: number
    expectedWriteSize: number
    flags: number
    constructor(properties?: AllocHint.$Properties)
    static encode(message: AllocHint.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): AllocHint
  }
  namespace AllocHint {
    interface $Properties {
      expectedObjectSize?: number | null
      expectedWriteSize?: number | null
      flags?: number | null
    }
  }
  class OsdOpReply {
    reqid?: ReqId.$Properties | null
    result: number
    version?: Eversion.$Properties | null
    userVersion: number
    epoch: number
    retarget: boolean
    results: OpResult.$Properties[]
    attempt: number
    constructor(properties?: OsdOpReply.$Properties)
    static encode(message: OsdOpReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdOpReply
  }
  namespace OsdOpReply {
    interface $Properties {
      reqid?: ReqId.$Properties | null
      result?: number | null
      version?: Eversion.$Properties | null
      userVersion?: number | null
      epoch?: number | null
      retarget?: boolean | null
      results?: OpResult.$Properties[] | null
      attempt?: number | null
    }
  }
  class OsdCommand {
    tid: number
    epoch: number
    cmd: string
    pg?: PgId.$Properties | null
    constructor(properties?: OsdCommand.$Properties)
    static encode(message: OsdCommand.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdCommand
  }
  namespace OsdCommand {
    interface $Properties {
      tid?: number | null
      epoch?: number | null
      cmd?: string | null
      pg?: PgId.$Properties | null
    }
  }
  class OsdCommandReply {
    tid: number
    epoch: number
    retarget: boolean
    result: number
    text: string
    constructor(properties?: OsdCommandReply.$Properties)
    static encode(message: OsdCommandReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdCommandReply
  }
  namespace OsdCommandReply {
    interface $Properties {
      tid?: number | null
      epoch?: number | null
      retarget?: boolean | null
      result?: number | null
      text?: string | null
    }
  }
  class SnapSet {
    seq: number
    clones: SnapClone.$Properties[]
    headExists: boolean
    snaps: number[]
    constructor(properties?: SnapSet.$Properties)
    static encode(message: SnapSet.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): SnapSet
  }
  namespace SnapSet {
    interface $Properties {
      seq?: number | null
      clones?: SnapClone.$Properties[] | null
      headExists?: boolean | null
      snaps?: number[] | null
    }
  }
  class SnapClone {
    id: number
    snaps: number[]
    size: number
    overlap: number[]
    constructor(properties?: SnapClone.$Properties)
    static encode(message: SnapClone.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): SnapClone
  }
  namespace SnapClone {
    interface $Properties {
      id?: number | null
      snaps?: number[] | null
      size?: number | null
      overlap?: number[] | null
    }
  }
  class WatchNotify {
    oid?: ObjectId.$Properties | null
    pool: number
    cookie: number
    notifyId: number
    notifier: string
    disconnected: boolean
    notifierAddr: string
    result: number
    constructor(properties?: WatchNotify.$Properties)
    static encode(message: WatchNotify.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): WatchNotify
  }
  namespace WatchNotify {
    interface $Properties {
      oid?: ObjectId.$Properties | null
      pool?: number | null
      cookie?: number | null
      notifyId?: number | null
      notifier?: string | null
      disconnected?: boolean | null
      notifierAddr?: string | null
      result?: number | null
    }
  }
  class WatcherInfo {
    client: string
    nonce: number
    cookie: number
    addr: string
    timeoutMs: number
    constructor(properties?: WatcherInfo.$Properties)
    static encode(message: WatcherInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): WatcherInfo
  }
  namespace WatcherInfo {
    interface $Properties {
      client?: string | null
      nonce?: number | null
      cookie?: number | null
      addr?: string | null
      timeoutMs?: number | null
    }
  }
  class WatcherList {
    watchers: WatcherInfo.$Properties[]
    constructor(properties?: WatcherList.$Properties)
    static encode(message: WatcherList.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): WatcherList
  }
  namespace WatcherList {
    interface $Properties {
      watchers?: WatcherInfo.$Properties[] | null
    }
  }
  class NotifyAck {
    client: string
    nonce: number
    cookie: number
    payload: Uint8Array
    addr: string
    constructor(properties?: NotifyAck.$Properties)
    static encode(message: NotifyAck.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): NotifyAck
  }
  namespace NotifyAck {
    interface $Properties {
      client?: string | null
      nonce?: number | null
      cookie?: number | null
      payload?: Uint8Array | null
      addr?: string | null
    }
  }
  class NotifyResult {
    acks: NotifyAck.$Properties[]
    timeouts: NotifyAck.$Properties[]
    constructor(properties?: NotifyResult.$Properties)
    static encode(message: NotifyResult.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): NotifyResult
  }
  namespace NotifyResult {
    interface $Properties {
      acks?: NotifyAck.$Properties[] | null
      timeouts?: NotifyAck.$Properties[] | null
    }
  }
  class PgList {
    tid: number
    epoch: number
    pg?: PgId.$Properties | null
    cursor: Uint8Array
    max: number
    namespace: string
    allNamespaces: boolean
    constructor(properties?: PgList.$Properties)
    static encode(message: PgList.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgList
  }
  namespace PgList {
    interface $Properties {
      tid?: number | null
      epoch?: number | null
      pg?: PgId.$Properties | null
      cursor?: Uint8Array | null
      max?: number | null
      namespace?: string | null
      allNamespaces?: boolean | null
    }
  }
  class PgListReply {
    tid: number
    result: number
    objects: ObjectId.$Properties[]
    cursor: Uint8Array
    end: boolean
    epoch: number
    retarget: boolean
    pgNum: number
    constructor(properties?: PgListReply.$Properties)
    static encode(message: PgListReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgListReply
  }
  namespace PgListReply {
    interface $Properties {
      tid?: number | null
      result?: number | null
      objects?: ObjectId.$Properties[] | null
      cursor?: Uint8Array | null
      end?: boolean | null
      epoch?: number | null
      retarget?: boolean | null
      pgNum?: number | null
    }
  }
  class CopyQuery {
    tid: number
    epoch: number
    pg?: PgId.$Properties | null
    oid?: ObjectId.$Properties | null
    byte?: number | null
    constructor(properties?: CopyQuery.$Properties)
    static encode(message: CopyQuery.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CopyQuery
  }
  namespace CopyQuery {
    interface $Properties {
      tid?: number | null
      epoch?: number | null
      pg?: PgId.$Properties | null
      oid?: ObjectId.$Properties | null
      byte?: number | null
    }
  }
  class CopyReply {
    tid: number
    result: number
    epoch: number
    pgState: string[]
    primary: boolean
    lastUpdate?: Eversion.$Properties | null
    exists: boolean
    version?: Eversion.$Properties | null
    userVersion: number
    size: number
    mtimeMs: number
    missing: boolean
    need?: Eversion.$Properties | null
    clone: number
    notBackfilled: boolean
    diskOffset?: number | null
    constructor(properties?: CopyReply.$Properties)
    static encode(message: CopyReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CopyReply
  }
  namespace CopyReply {
    interface $Properties {
      tid?: number | null
      result?: number | null
      epoch?: number | null
      pgState?: string[] | null
      primary?: boolean | null
      lastUpdate?: Eversion.$Properties | null
      exists?: boolean | null
      version?: Eversion.$Properties | null
      userVersion?: number | null
      size?: number | null
      mtimeMs?: number | null
      missing?: boolean | null
      need?: Eversion.$Properties | null
      clone?: number | null
      notBackfilled?: boolean | null
      diskOffset?: number | null
    }
  }
  class Subscription {
    what: string
    start: number
    onetime: boolean
    constructor(properties?: Subscription.$Properties)
    static encode(message: Subscription.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): Subscription
  }
  namespace Subscription {
    interface $Properties {
      what?: string | null
      start?: number | null
      onetime?: boolean | null
    }
  }
  class MonSubscribe {
    what: Subscription.$Properties[]
    constructor(properties?: MonSubscribe.$Properties)
    static encode(message: MonSubscribe.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonSubscribe
  }
  namespace MonSubscribe {
    interface $Properties {
      what?: Subscription.$Properties[] | null
    }
  }
  class OsdMaps {
    fsid: string
    full: OsdMap.$Properties[]
    incremental: OsdMapIncremental.$Properties[]
    oldest: number
    newest: number
    constructor(properties?: OsdMaps.$Properties)
    static encode(message: OsdMaps.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdMaps
  }
  namespace OsdMaps {
    interface $Properties {
      fsid?: string | null
      full?: OsdMap.$Properties[] | null
      incremental?: OsdMapIncremental.$Properties[] | null
      oldest?: number | null
      newest?: number | null
    }
  }
  class MonMaps {
    map?: MonMap.$Properties | null
    constructor(properties?: MonMaps.$Properties)
    static encode(message: MonMaps.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonMaps
  }
  namespace MonMaps {
    interface $Properties {
      map?: MonMap.$Properties | null
    }
  }
  class ConfigUpdate {
    version: number
    values: { [k: string]: string }
    constructor(properties?: ConfigUpdate.$Properties)
    static encode(message: ConfigUpdate.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ConfigUpdate
  }
  namespace ConfigUpdate {
    interface $Properties {
      version?: number | null
      values?: { [k: string]: string } | null
    }
  }
  class MonCommand {
    tid: number
    cmd: string
    session: string
    tell: boolean
    cephRequest: string
    oldestTid: number
    constructor(properties?: MonCommand.$Properties)
    static encode(message: MonCommand.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonCommand
  }
  namespace MonCommand {
    interface $Properties {
      tid?: number | null
      cmd?: string | null
      session?: string | null
      tell?: boolean | null
      cephRequest?: string | null
      oldestTid?: number | null
    }
  }
  class MonCommandReply {
    tid: number
    rc: number
    outs: string
    version: number
    constructor(properties?: MonCommandReply.$Properties)
    static encode(message: MonCommandReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonCommandReply
  }
  namespace MonCommandReply {
    interface $Properties {
      tid?: number | null
      rc?: number | null
      outs?: string | null
      version?: number | null
    }
  }
  class MonGetVersion {
    tid: number
    what: string
    constructor(properties?: MonGetVersion.$Properties)
    static encode(message: MonGetVersion.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonGetVersion
  }
  namespace MonGetVersion {
    interface $Properties {
      tid?: number | null
      what?: string | null
    }
  }
  class MonGetVersionReply {
    tid: number
    version: number
    oldest: number
    rc: number
    constructor(properties?: MonGetVersionReply.$Properties)
    static encode(message: MonGetVersionReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonGetVersionReply
  }
  namespace MonGetVersionReply {
    interface $Properties {
      tid?: number | null
      version?: number | null
      oldest?: number | null
      rc?: number | null
    }
  }
  class AuthGetTickets {
    tid: number
    services: string[]
    constructor(properties?: AuthGetTickets.$Properties)
    static encode(message: AuthGetTickets.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): AuthGetTickets
  }
  namespace AuthGetTickets {
    interface $Properties {
      tid?: number | null
      services?: string[] | null
    }
  }
  class Ticket {
    service: string
    secretId: number
    blob: Uint8Array
    sessionKeySealed: Uint8Array
    expiresMs: number
    validForMs: number
    constructor(properties?: Ticket.$Properties)
    static encode(message: Ticket.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): Ticket
  }
  namespace Ticket {
    interface $Properties {
      service?: string | null
      secretId?: number | null
      blob?: Uint8Array | null
      sessionKeySealed?: Uint8Array | null
      expiresMs?: number | null
      validForMs?: number | null
    }
  }
  class ServiceSecret {
    service: string
    secretId: number
    secret: Uint8Array
    expiresMs: number
    validForMs: number
    constructor(properties?: ServiceSecret.$Properties)
    static encode(message: ServiceSecret.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ServiceSecret
  }
  namespace ServiceSecret {
    interface $Properties {
      service?: string | null
      secretId?: number | null
      secret?: Uint8Array | null
      expiresMs?: number | null
      validForMs?: number | null
    }
  }
  class AuthTickets {
    tid: number
    rc: number
    tickets: Ticket.$Properties[]
    globalId: number
    serviceSecretsSealed: Uint8Array
    restoredMs: number
    constructor(properties?: AuthTickets.$Properties)
    static encode(message: AuthTickets.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): AuthTickets
  }
  namespace AuthTickets {
    interface $Properties {
      tid?: number | null
      rc?: number | null
      tickets?: Ticket.$Properties[] | null
      globalId?: number | null
      serviceSecretsSealed?: Uint8Array | null
      restoredMs?: number | null
    }
  }
  class ServiceSecrets {
    secrets: ServiceSecret.$Properties[]
    constructor(properties?: ServiceSecrets.$Properties)
    static encode(message: ServiceSecrets.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ServiceSecrets
  }
  namespace ServiceSecrets {
    interface $Properties {
      secrets?: ServiceSecret.$Properties[] | null
    }
  }
  class OsdBoot {
    osd: number
    uuid: string
    fsid: string
    epoch: number
    addr?: Addr.$Properties | null
    hbAddr?: Addr.$Properties | null
    crushLocation: KeyValue.$Properties[]
    crushWeight: number
    deviceClass: string
    totalBytes: number
    bootEpoch: number
    metadata: { [k: string]: string }
    constructor(properties?: OsdBoot.$Properties)
    static encode(message: OsdBoot.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdBoot
  }
  namespace OsdBoot {
    interface $Properties {
      osd?: number | null
      uuid?: string | null
      fsid?: string | null
      epoch?: number | null
      addr?: Addr.$Properties | null
      hbAddr?: Addr.$Properties | null
      crushLocation?: KeyValue.$Properties[] | null
      crushWeight?: number | null
      deviceClass?: string | null
      totalBytes?: number | null
      bootEpoch?: number | null
      metadata?: { [k: string]: string } | null
    }
  }
  class OsdBeacon {
    osd: number
    epoch: number
    minLastEpochClean: number
    constructor(properties?: OsdBeacon.$Properties)
    static encode(message: OsdBeacon.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdBeacon
  }
  namespace OsdBeacon {
    interface $Properties {
      osd?: number | null
      epoch?: number | null
      minLastEpochClean?: number | null
    }
  }
  class OsdFailure {
    target: number
    targetAddr: string
    epoch: number
    failed: boolean
    failedForMs: number
    immediate: boolean
    constructor(properties?: OsdFailure.$Properties)
    static encode(message: OsdFailure.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdFailure
  }
  namespace OsdFailure {
    interface $Properties {
      target?: number | null
      targetAddr?: string | null
      epoch?: number | null
      failed?: boolean | null
      failedForMs?: number | null
      immediate?: boolean | null
    }
  }
  class OsdAlive {
    osd: number
    epoch: number
    wantUpThru: number
    constructor(properties?: OsdAlive.$Properties)
    static encode(message: OsdAlive.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdAlive
  }
  namespace OsdAlive {
    interface $Properties {
      osd?: number | null
      epoch?: number | null
      wantUpThru?: number | null
    }
  }
  class OsdPgReadyToMerge {
    osd: number
    epoch: number
    pg?: PgId.$Properties | null
    ready: boolean
    interval: number
    acting: number[]
    version?: Eversion.$Properties | null
    constructor(properties?: OsdPgReadyToMerge.$Properties)
    static encode(message: OsdPgReadyToMerge.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdPgReadyToMerge
  }
  namespace OsdPgReadyToMerge {
    interface $Properties {
      osd?: number | null
      epoch?: number | null
      pg?: PgId.$Properties | null
      ready?: boolean | null
      interval?: number | null
      acting?: number[] | null
      version?: Eversion.$Properties | null
    }
  }
  class OsdPgTemp {
    osd: number
    epoch: number
    pgTemp: PgOsds.$Properties[]
    forced: boolean
    constructor(properties?: OsdPgTemp.$Properties)
    static encode(message: OsdPgTemp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdPgTemp
  }
  namespace OsdPgTemp {
    interface $Properties {
      osd?: number | null
      epoch?: number | null
      pgTemp?: PgOsds.$Properties[] | null
      forced?: boolean | null
    }
  }
  class OsdMarkMeDown {
    osd: number
    epoch: number
    addr: string
    constructor(properties?: OsdMarkMeDown.$Properties)
    static encode(message: OsdMarkMeDown.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdMarkMeDown
  }
  namespace OsdMarkMeDown {
    interface $Properties {
      osd?: number | null
      epoch?: number | null
      addr?: string | null
    }
  }
  class PgStat {
    pg?: PgId.$Properties | null
    reportedEpoch: number
    reportedSeq: number
    state: string[]
    up: number[]
    acting: number[]
    upPrimary: number
    actingPrimary: number
    version?: Eversion.$Properties | null
    logStart?: Eversion.$Properties | null
    objects: number
    bytes: number
    omapBytes: number
    degraded: number
    misplaced: number
    unfound: number
    copies: number
    missingOnPrimary: number
    reads: number
    readBytes: number
    writes: number
    writeBytes: number
    recovered: number
    recoveredBytes: number
    created: number
    lastEpochClean: number
    logSize: number
    lastChangeMs: number
    lastActiveMs: number
    lastCleanMs: number
    blockedBy: string[]
    sameIntervalSince: number
    purgedSnaps: number[]
    recoveredKeys: number
    omapKeys: number
    snaptrimqLen: number
    scrub?: PgScrubInfo.$Properties | null
    constructor(properties?: PgStat.$Properties)
    static encode(message: PgStat.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgStat
  }
  namespace PgStat {
    interface $Properties {
      pg?: PgId.$Properties | null
      reportedEpoch?: number | null
      reportedSeq?: number | null
      state?: string[] | null
      up?: number[] | null
      acting?: number[] | null
      upPrimary?: number | null
      actingPrimary?: number | null
      version?: Eversion.$Properties | null
      logStart?: Eversion.$Properties | null
      objects?: number | null
      bytes?: number | null
      omapBytes?: number | null
      degraded?: number | null
      misplaced?: number | null
      unfound?: number | null
      copies?: number | null
      missingOnPrimary?: number | null
      reads?: number | null
      readBytes?: number | null
      writes?: number | null
      writeBytes?: number | null
      recovered?: number | null
      recoveredBytes?: number | null
      created?: number | null
      lastEpochClean?: number | null
      logSize?: number | null
      lastChangeMs?: number | null
      lastActiveMs?: number | null
      lastCleanMs?: number | null
      blockedBy?: string[] | null
      sameIntervalSince?: number | null
      purgedSnaps?: number[] | null
      recoveredKeys?: number | null
      omapKeys?: number | null
      snaptrimqLen?: number | null
      scrub?: PgScrubInfo.$Properties | null
    }
  }
  class OsdStat {
    osd: number
    totalBytes: number
    usedBytes: number
    availBytes: number
    dataBytes: number
    omapBytes: number
    metaBytes: number
    numPgs: number
    hbPeers: number[]
    slowOps: number
    seq: number
    slowestOpMs: number
    commitLatencyUs: number
    shardsRepaired: number
    fileSystem: string
    fileSystemFreeBytes: number
    fileSystemClaimBytes: number
    lostRecords: string
    doubtfulPgs: number
    constructor(properties?: OsdStat.$Properties)
    static encode(message: OsdStat.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdStat
  }
  namespace OsdStat {
    interface $Properties {
      osd?: number | null
      totalBytes?: number | null
      usedBytes?: number | null
      availBytes?: number | null
      dataBytes?: number | null
      omapBytes?: number | null
      metaBytes?: number | null
      numPgs?: number | null
      hbPeers?: number[] | null
      slowOps?: number | null
      seq?: number | null
      slowestOpMs?: number | null
      commitLatencyUs?: number | null
      shardsRepaired?: number | null
      fileSystem?: string | null
      fileSystemFreeBytes?: number | null
      fileSystemClaimBytes?: number | null
      lostRecords?: string | null
      doubtfulPgs?: number | null
    }
  }
  class PgStats {
    osd: number
    epoch: number
    pgs: PgStat.$Properties[]
    osdStat?: OsdStat.$Properties | null
    seq: number
    constructor(properties?: PgStats.$Properties)
    static encode(message: PgStats.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgStats
  }
  namespace PgStats {
    interface $Properties {
      osd?: number | null
      epoch?: number | null
      pgs?: PgStat.$Properties[] | null
      osdStat?: OsdStat.$Properties | null
      seq?: number | null
    }
  }
  class PgStatsAck {
    seq: number
    constructor(properties?: PgStatsAck.$Properties)
    static encode(message: PgStatsAck.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgStatsAck
  }
  namespace PgStatsAck {
    interface $Properties {
      seq?: number | null
    }
  }
  class LogEntry {
    who: string
    stampMs: number
    seq: number
    level: string
    channel: string
    text: string
    constructor(properties?: LogEntry.$Properties)
    static encode(message: LogEntry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LogEntry
  }
  namespace LogEntry {
    interface $Properties {
      who?: string | null
      stampMs?: number | null
      seq?: number | null
      level?: string | null
      channel?: string | null
      text?: string | null
    }
  }
  class ServiceBeacon {
    service: string
    daemon: string
    gid: number
    addr: string
    startMs: number
    metadata: { [k: string]: string }
    status: { [k: string]: string }
    stopping: boolean
    counters: string
    constructor(properties?: ServiceBeacon.$Properties)
    static encode(message: ServiceBeacon.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ServiceBeacon
  }
  namespace ServiceBeacon {
    interface $Properties {
      service?: string | null
      daemon?: string | null
      gid?: number | null
      addr?: string | null
      startMs?: number | null
      metadata?: { [k: string]: string } | null
      status?: { [k: string]: string } | null
      stopping?: boolean | null
      counters?: string | null
    }
  }
  class ClusterLog {
    entries: LogEntry.$Properties[]
    lastSeq: number
    constructor(properties?: ClusterLog.$Properties)
    static encode(message: ClusterLog.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClusterLog
  }
  namespace ClusterLog {
    interface $Properties {
      entries?: LogEntry.$Properties[] | null
      lastSeq?: number | null
    }
  }
  class ClusterLogAck {
    lastSeq: number
    constructor(properties?: ClusterLogAck.$Properties)
    static encode(message: ClusterLogAck.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClusterLogAck
  }
  namespace ClusterLogAck {
    interface $Properties {
      lastSeq?: number | null
    }
  }
  class DumpFrame {
    kind: number
    name: string
    namespace: string
    key: string
    attrs: KeyValue.$Properties[]
    omapHeader: Uint8Array
    omap: KeyValue.$Properties[]
    extents: number[]
    size: number
    mtimeMs: number
    objects: number
    constructor(properties?: DumpFrame.$Properties)
    static encode(message: DumpFrame.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): DumpFrame
  }
  namespace DumpFrame {
    interface $Properties {
      kind?: number | null
      name?: string | null
      namespace?: string | null
      key?: string | null
      attrs?: KeyValue.$Properties[] | null
      omapHeader?: Uint8Array | null
      omap?: KeyValue.$Properties[] | null
      extents?: number[] | null
      size?: number | null
      mtimeMs?: number | null
      objects?: number | null
    }
  }
  class Addr {
    host: string
    port: number
    nonce: number
    constructor(properties?: Addr.$Properties)
    static encode(message: Addr.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): Addr
  }
  namespace Addr {
    interface $Properties {
      host?: string | null
      port?: number | null
      nonce?: number | null
    }
  }
  class PgId {
    pool: number
    seed: number
    shard?: number | null
    fromShard?: number | null
    constructor(properties?: PgId.$Properties)
    static encode(message: PgId.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgId
  }
  namespace PgId {
    interface $Properties {
      pool?: number | null
      seed?: number | null
      shard?: number | null
      fromShard?: number | null
    }
  }
  class Eversion {
    epoch: number
    version: number
    constructor(properties?: Eversion.$Properties)
    static encode(message: Eversion.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): Eversion
  }
  namespace Eversion {
    interface $Properties {
      epoch?: number | null
      version?: number | null
    }
  }
  class ReqId {
    client: string
    incarnation: number
    tid: number
    constructor(properties?: ReqId.$Properties)
    static encode(message: ReqId.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ReqId
  }
  namespace ReqId {
    interface $Properties {
      client?: string | null
      incarnation?: number | null
      tid?: number | null
    }
  }
  class ObjectId {
    name: string
    namespace: string
    hash: number
    snap: number
    key: string
    constructor(properties?: ObjectId.$Properties)
    static encode(message: ObjectId.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ObjectId
  }
  namespace ObjectId {
    interface $Properties {
      name?: string | null
      namespace?: string | null
      hash?: number | null
      snap?: number | null
      key?: string | null
    }
  }
  class KeyValue {
    key: string
    value: Uint8Array
    constructor(properties?: KeyValue.$Properties)
    static encode(message: KeyValue.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): KeyValue
  }
  namespace KeyValue {
    interface $Properties {
      key?: string | null
      value?: Uint8Array | null
    }
  }
  class MonInfo {
    name: string
    addr?: Addr.$Properties | null
    grpcAddr?: Addr.$Properties | null
    rank: number
    seat: string
    constructor(properties?: MonInfo.$Properties)
    static encode(message: MonInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonInfo
  }
  namespace MonInfo {
    interface $Properties {
      name?: string | null
      addr?: Addr.$Properties | null
      grpcAddr?: Addr.$Properties | null
      rank?: number | null
      seat?: string | null
    }
  }
  class MonMap {
    fsid: string
    epoch: number
    modifiedMs: number
    mons: MonInfo.$Properties[]
    createdMs: number
    membersEpoch: number
    constructor(properties?: MonMap.$Properties)
    static encode(message: MonMap.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonMap
  }
  namespace MonMap {
    interface $Properties {
      fsid?: string | null
      epoch?: number | null
      modifiedMs?: number | null
      mons?: MonInfo.$Properties[] | null
      createdMs?: number | null
      membersEpoch?: number | null
    }
  }
  class PoolSnap {
    id: number
    name: string
    stampMs: number
    constructor(properties?: PoolSnap.$Properties)
    static encode(message: PoolSnap.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PoolSnap
  }
  namespace PoolSnap {
    interface $Properties {
      id?: number | null
      name?: string | null
      stampMs?: number | null
    }
  }
  class PoolInfo {
    id: number
    name: string
    type: number
    size: number
    minSize: number
    crushRule: number
    pgNum: number
    pgpNum: number
    flags: number
    lastChange: number
    createdEpoch: number
    application: { [k: string]: string }
    quotaMaxBytes: number
    quotaMaxObjects: number
    erasureProfile: string
    stripeWidth: number
    createdMs: number
    options: { [k: string]: string }
    snapSeq: number
    removedSnaps: number[]
    poolSnaps: PoolSnap.$Properties[]
    pgNumTarget: number
    pgpNumTarget: number
    pgNumPending: number
    merges: PgMerge.$Properties[]
    pgNumEpoch: number
    dataChunks?: number | null
    codingChunks?: number | null
    constructor(properties?: PoolInfo.$Properties)
    static encode(message: PoolInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PoolInfo
  }
  namespace PoolInfo {
    interface $Properties {
      id?: number | null
      name?: string | null
      type?: number | null
      size?: number | null
      minSize?: number | null
      crushRule?: number | null
      pgNum?: number | null
      pgpNum?: number | null
      flags?: number | null
      lastChange?: number | null
      createdEpoch?: number | null
      application?: { [k: string]: string } | null
      quotaMaxBytes?: number | null
      quotaMaxObjects?: number | null
      erasureProfile?: string | null
      stripeWidth?: number | null
      createdMs?: number | null
      options?: { [k: string]: string } | null
      snapSeq?: number | null
      removedSnaps?: number[] | null
      poolSnaps?: PoolSnap.$Properties[] | null
      pgNumTarget?: number | null
      pgpNumTarget?: number | null
      pgNumPending?: number | null
      merges?: PgMerge.$Properties[] | null
      pgNumEpoch?: number | null
      dataChunks?: number | null
      codingChunks?: number | null
    }
  }
  class PgMerge {
    source: number
    target: number
    sourceVersion?: Eversion.$Properties | null
    targetVersion?: Eversion.$Properties | null
    constructor(properties?: PgMerge.$Properties)
    static encode(message: PgMerge.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgMerge
  }
  namespace PgMerge {
    interface $Properties {
      source?: number | null
      target?: number | null
      sourceVersion?: Eversion.$Properties | null
      targetVersion?: Eversion.$Properties | null
    }
  }
  class ErasureProfile {
    name: string
    values: { [k: string]: string }
    constructor(properties?: ErasureProfile.$Properties)
    static encode(message: ErasureProfile.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ErasureProfile
  }
  namespace ErasureProfile {
    interface $Properties {
      name?: string | null
      values?: { [k: string]: string } | null
    }
  }
  class OsdInfo {
    id: number
    exists: boolean
    up: boolean
    weight: number
    primaryAffinity: number
    addr?: Addr.$Properties | null
    hbAddr?: Addr.$Properties | null
    uuid: string
    upFrom: number
    upThru: number
    downAt: number
    lastCleanBegin: number
    lastCleanEnd: number
    lostAt: number
    deadEpoch: number
    downStampMs: number
    autoOut: boolean
    oldWeight: number
    state: number
    constructor(properties?: OsdInfo.$Properties)
    static encode(message: OsdInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdInfo
  }
  namespace OsdInfo {
    interface $Properties {
      id?: number | null
      exists?: boolean | null
      up?: boolean | null
      weight?: number | null
      primaryAffinity?: number | null
      addr?: Addr.$Properties | null
      hbAddr?: Addr.$Properties | null
      uuid?: string | null
      upFrom?: number | null
      upThru?: number | null
      downAt?: number | null
      lastCleanBegin?: number | null
      lastCleanEnd?: number | null
      lostAt?: number | null
      deadEpoch?: number | null
      downStampMs?: number | null
      autoOut?: boolean | null
      oldWeight?: number | null
      state?: number | null
    }
  }
  class PgOsds {
    pg?: PgId.$Properties | null
    osds: number[]
    constructor(properties?: PgOsds.$Properties)
    static encode(message: PgOsds.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgOsds
  }
  namespace PgOsds {
    interface $Properties {
      pg?: PgId.$Properties | null
      osds?: number[] | null
    }
  }
  class PgPrimary {
    pg?: PgId.$Properties | null
    osd: number
    constructor(properties?: PgPrimary.$Properties)
    static encode(message: PgPrimary.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgPrimary
  }
  namespace PgPrimary {
    interface $Properties {
      pg?: PgId.$Properties | null
      osd?: number | null
    }
  }
  class UpmapItems {
    pg?: PgId.$Properties | null
    from: number[]
    to: number[]
    constructor(properties?: UpmapItems.$Properties)
    static encode(message: UpmapItems.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): UpmapItems
  }
  namespace UpmapItems {
    interface $Properties {
      pg?: PgId.$Properties | null
      from?: number[] | null
      to?: number[] | null
    }
  }
  class BlocklistEntry {
    addr: string
    untilMs: number
    constructor(properties?: BlocklistEntry.$Properties)
    static encode(message: BlocklistEntry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): BlocklistEntry
  }
  namespace BlocklistEntry {
    interface $Properties {
      addr?: string | null
      untilMs?: number | null
    }
  }
  class OsdMap {
    fsid: string
    epoch: number
    createdMs: number
    modifiedMs: number
    flags: number
    pools: PoolInfo.$Properties[]
    poolMax: number
    maxOsd: number
    osds: OsdInfo.$Properties[]
    crush: Uint8Array
    crushVersion: number
    pgTemp: PgOsds.$Properties[]
    primaryTemp: PgPrimary.$Properties[]
    pgUpmap: PgOsds.$Properties[]
    pgUpmapItems: UpmapItems.$Properties[]
    blocklist: BlocklistEntry.$Properties[]
    fullRatioPpm: number
    backfillfullRatioPpm: number
    nearfullRatioPpm: number
    erasureProfiles: ErasureProfile.$Properties[]
    minCompatClient?: number | null
    constructor(properties?: OsdMap.$Properties)
    static encode(message: OsdMap.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdMap
  }
  namespace OsdMap {
    interface $Properties {
      fsid?: string | null
      epoch?: number | null
      createdMs?: number | null
      modifiedMs?: number | null
      flags?: number | null
      pools?: PoolInfo.$Properties[] | null
      poolMax?: number | null
      maxOsd?: number | null
      osds?: OsdInfo.$Properties[] | null
      crush?: Uint8Array | null
      crushVersion?: number | null
      pgTemp?: PgOsds.$Properties[] | null
      primaryTemp?: PgPrimary.$Properties[] | null
      pgUpmap?: PgOsds.$Properties[] | null
      pgUpmapItems?: UpmapItems.$Properties[] | null
      blocklist?: BlocklistEntry.$Properties[] | null
      fullRatioPpm?: number | null
      backfillfullRatioPpm?: number | null
      nearfullRatioPpm?: number | null
      erasureProfiles?: ErasureProfile.$Properties[] | null
      minCompatClient?: number | null
    }
  }
  class OsdMapIncremental {
    fsid: string
    epoch: number
    modifiedMs: number
    full?: OsdMap.$Properties | null
    newFlags?: number | null
    newPools: PoolInfo.$Properties[]
    oldPools: number[]
    newMaxOsd?: number | null
    newOsds: OsdInfo.$Properties[]
    removedOsds: number[]
    crush?: Uint8Array | null
    newPgTemp: PgOsds.$Properties[]
    newPrimaryTemp: PgPrimary.$Properties[]
    newPgUpmap: PgOsds.$Properties[]
    oldPgUpmap: PgId.$Properties[]
    newPgUpmapItems: UpmapItems.$Properties[]
    oldPgUpmapItems: PgId.$Properties[]
    newBlocklist: BlocklistEntry.$Properties[]
    oldBlocklist: string[]
    fullRatioPpm?: number | null
    backfillfullRatioPpm?: number | null
    nearfullRatioPpm?: number | null
    newErasureProfiles: ErasureProfile.$Properties[]
    oldErasureProfiles: string[]
    minCompatClient?: number | null
    constructor(properties?: OsdMapIncremental.$Properties)
    static encode(message: OsdMapIncremental.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdMapIncremental
  }
  namespace OsdMapIncremental {
    interface $Properties {
      fsid?: string | null
      epoch?: number | null
      modifiedMs?: number | null
      full?: OsdMap.$Properties | null
      newFlags?: number | null
      newPools?: PoolInfo.$Properties[] | null
      oldPools?: number[] | null
      newMaxOsd?: number | null
      newOsds?: OsdInfo.$Properties[] | null
      removedOsds?: number[] | null
      crush?: Uint8Array | null
      newPgTemp?: PgOsds.$Properties[] | null
      newPrimaryTemp?: PgPrimary.$Properties[] | null
      newPgUpmap?: PgOsds.$Properties[] | null
      oldPgUpmap?: PgId.$Properties[] | null
      newPgUpmapItems?: UpmapItems.$Properties[] | null
      oldPgUpmapItems?: PgId.$Properties[] | null
      newBlocklist?: BlocklistEntry.$Properties[] | null
      oldBlocklist?: string[] | null
      fullRatioPpm?: number | null
      backfillfullRatioPpm?: number | null
      nearfullRatioPpm?: number | null
      newErasureProfiles?: ErasureProfile.$Properties[] | null
      oldErasureProfiles?: string[] | null
      minCompatClient?: number | null
    }
  }
  class PgScrubInfo {
    lastScrub?: Eversion.$Properties | null
    lastScrubMs: number
    lastDeepScrub?: Eversion.$Properties | null
    lastDeepScrubMs: number
    lastCleanScrubMs: number
    shallowErrors: number
    deepErrors: number
    repaired: number
    omapBytes: number
    omapKeys: number
    largeOmapObjects: number
    constructor(properties?: PgScrubInfo.$Properties)
    static encode(message: PgScrubInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgScrubInfo
  }
  namespace PgScrubInfo {
    interface $Properties {
      lastScrub?: Eversion.$Properties | null
      lastScrubMs?: number | null
      lastDeepScrub?: Eversion.$Properties | null
      lastDeepScrubMs?: number | null
      lastCleanScrubMs?: number | null
      shallowErrors?: number | null
      deepErrors?: number | null
      repaired?: number | null
      omapBytes?: number | null
      omapKeys?: number | null
      largeOmapObjects?: number | null
    }
  }
  class OsdScrub {
    fsid: string
    epoch: number
    pgs: PgId.$Properties[]
    deep: boolean
    repair: boolean
    constructor(properties?: OsdScrub.$Properties)
    static encode(message: OsdScrub.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdScrub
  }
  namespace OsdScrub {
    interface $Properties {
      fsid?: string | null
      epoch?: number | null
      pgs?: PgId.$Properties[] | null
      deep?: boolean | null
      repair?: boolean | null
    }
  }
  class ScrubReserve {
    epoch: number
    pg?: PgId.$Properties | null
    kind: number
    constructor(properties?: ScrubReserve.$Properties)
    static encode(message: ScrubReserve.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ScrubReserve
  }
  namespace ScrubReserve {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      kind?: number | null
    }
  }
  class ScrubMapRequest {
    epoch: number
    pg?: PgId.$Properties | null
    tid: number
    after?: ObjectId.$Properties | null
    until?: ObjectId.$Properties | null
    deep: boolean
    stride: number
    objects: ObjectId.$Properties[]
    constructor(properties?: ScrubMapRequest.$Properties)
    static encode(message: ScrubMapRequest.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ScrubMapRequest
  }
  namespace ScrubMapRequest {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      tid?: number | null
      after?: ObjectId.$Properties | null
      until?: ObjectId.$Properties | null
      deep?: boolean | null
      stride?: number | null
      objects?: ObjectId.$Properties[] | null
    }
  }
  class ScrubObject {
    oid?: ObjectId.$Properties | null
    size: number
    record: Uint8Array
    attrs: ScrubAttr.$Properties[]
    dataDigest?: number | null
    omapDigest?: number | null
    statError: boolean
    readError: boolean
    omapBytes: number
    omapKeys: number
    constructor(properties?: ScrubObject.$Properties)
    static encode(message: ScrubObject.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ScrubObject
  }
  namespace ScrubObject {
    interface $Properties {
      oid?: ObjectId.$Properties | null
      size?: number | null
      record?: Uint8Array | null
      attrs?: ScrubAttr.$Properties[] | null
      dataDigest?: number | null
      omapDigest?: number | null
      statError?: boolean | null
      readError?: boolean | null
      omapBytes?: number | null
      omapKeys?: number | null
    }
  }
  class ScrubAttr {
    name: string
    digest: number
    constructor(properties?: ScrubAttr.$Properties)
    static encode(message: ScrubAttr.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ScrubAttr
  }
  namespace ScrubAttr {
    interface $Properties {
      name?: string | null
      digest?: number | null
    }
  }
  class ScrubLogged {
    oid?: ObjectId.$Properties | null
    version?: Eversion.$Properties | null
    removed: boolean
    constructor(properties?: ScrubLogged.$Properties)
    static encode(message: ScrubLogged.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ScrubLogged
  }
  namespace ScrubLogged {
    interface $Properties {
      oid?: ObjectId.$Properties | null
      version?: Eversion.$Properties | null
      removed?: boolean | null
    }
  }
  class ScrubMap {
    epoch: number
    pg?: PgId.$Properties | null
    tid: number
    objects: ScrubObject.$Properties[]
    result: number
    logged: ScrubLogged.$Properties[]
    constructor(properties?: ScrubMap.$Properties)
    static encode(message: ScrubMap.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ScrubMap
  }
  namespace ScrubMap {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      tid?: number | null
      objects?: ScrubObject.$Properties[] | null
      result?: number | null
      logged?: ScrubLogged.$Properties[] | null
    }
  }
  class LockLocker {
    client: string
    addr: string
    cookie: string
    description: string
    expiresMs: number
    constructor(properties?: LockLocker.$Properties)
    static encode(message: LockLocker.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LockLocker
  }
  namespace LockLocker {
    interface $Properties {
      client?: string | null
      addr?: string | null
      cookie?: string | null
      description?: string | null
      expiresMs?: number | null
    }
  }
  class LockState {
    type: number
    tag: string
    lockers: LockLocker.$Properties[]
    constructor(properties?: LockState.$Properties)
    static encode(message: LockState.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LockState
  }
  namespace LockState {
    interface $Properties {
      type?: number | null
      tag?: string | null
      lockers?: LockLocker.$Properties[] | null
    }
  }
  class LockLockOp {
    name: string
    type: number
    cookie: string
    tag: string
    description: string
    durationMs: number
    flags: number
    constructor(properties?: LockLockOp.$Properties)
    static encode(message: LockLockOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LockLockOp
  }
  namespace LockLockOp {
    interface $Properties {
      name?: string | null
      type?: number | null
      cookie?: string | null
      tag?: string | null
      description?: string | null
      durationMs?: number | null
      flags?: number | null
    }
  }
  class LockUnlockOp {
    name: string
    cookie: string
    constructor(properties?: LockUnlockOp.$Properties)
    static encode(message: LockUnlockOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LockUnlockOp
  }
  namespace LockUnlockOp {
    interface $Properties {
      name?: string | null
      cookie?: string | null
    }
  }
  class LockBreakOp {
    name: string
    client: string
    addr: string
    cookie: string
    constructor(properties?: LockBreakOp.$Properties)
    static encode(message: LockBreakOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LockBreakOp
  }
  namespace LockBreakOp {
    interface $Properties {
      name?: string | null
      client?: string | null
      addr?: string | null
      cookie?: string | null
    }
  }
  class LockGetInfoOp {
    name: string
    constructor(properties?: LockGetInfoOp.$Properties)
    static encode(message: LockGetInfoOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LockGetInfoOp
  }
  namespace LockGetInfoOp {
    interface $Properties {
      name?: string | null
    }
  }
  class LockAssertOp {
    name: string
    type: number
    cookie: string
    tag: string
    constructor(properties?: LockAssertOp.$Properties)
    static encode(message: LockAssertOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LockAssertOp
  }
  namespace LockAssertOp {
    interface $Properties {
      name?: string | null
      type?: number | null
      cookie?: string | null
      tag?: string | null
    }
  }
  class LockSetCookieOp {
    name: string
    type: number
    cookie: string
    tag: string
    newCookie: string
    constructor(properties?: LockSetCookieOp.$Properties)
    static encode(message: LockSetCookieOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LockSetCookieOp
  }
  namespace LockSetCookieOp {
    interface $Properties {
      name?: string | null
      type?: number | null
      cookie?: string | null
      tag?: string | null
      newCookie?: string | null
    }
  }
  class LockNames {
    names: string[]
    constructor(properties?: LockNames.$Properties)
    static encode(message: LockNames.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LockNames
  }
  namespace LockNames {
    interface $Properties {
      names?: string[] | null
    }
  }
  class RefcountOp {
    tag: string
    implicitRef: boolean
    constructor(properties?: RefcountOp.$Properties)
    static encode(message: RefcountOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RefcountOp
  }
  namespace RefcountOp {
    interface $Properties {
      tag?: string | null
      implicitRef?: boolean | null
    }
  }
  class RefcountRefs {
    refs: string[]
    constructor(properties?: RefcountRefs.$Properties)
    static encode(message: RefcountRefs.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RefcountRefs
  }
  namespace RefcountRefs {
    interface $Properties {
      refs?: string[] | null
    }
  }
  class RefcountState {
    refs: string[]
    retired: string[]
    constructor(properties?: RefcountState.$Properties)
    static encode(message: RefcountState.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RefcountState
  }
  namespace RefcountState {
    interface $Properties {
      refs?: string[] | null
      retired?: string[] | null
    }
  }
  class NumopsOp {
    key: string
    value: string
    constructor(properties?: NumopsOp.$Properties)
    static encode(message: NumopsOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): NumopsOp
  }
  namespace NumopsOp {
    interface $Properties {
      key?: string | null
      value?: string | null
    }
  }
  class VersionState {
    ver: number
    tag: string
    constructor(properties?: VersionState.$Properties)
    static encode(message: VersionState.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): VersionState
  }
  namespace VersionState {
    interface $Properties {
      ver?: number | null
      tag?: string | null
    }
  }
  class VersionCond {
    ver: number
    tag: string
    cond: number
    constructor(properties?: VersionCond.$Properties)
    static encode(message: VersionCond.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): VersionCond
  }
  namespace VersionCond {
    interface $Properties {
      ver?: number | null
      tag?: string | null
      cond?: number | null
    }
  }
  class VersionConds {
    conds: VersionCond.$Properties[]
    constructor(properties?: VersionConds.$Properties)
    static encode(message: VersionConds.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): VersionConds
  }
  namespace VersionConds {
    interface $Properties {
      conds?: VersionCond.$Properties[] | null
    }
  }
  class ClsLogEntry {
    id: string
    section: string
    name: string
    timeMs: number
    data: Uint8Array
    timeNs: number
    constructor(properties?: ClsLogEntry.$Properties)
    static encode(message: ClsLogEntry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClsLogEntry
  }
  namespace ClsLogEntry {
    interface $Properties {
      id?: string | null
      section?: string | null
      name?: string | null
      timeMs?: number | null
      data?: Uint8Array | null
      timeNs?: number | null
    }
  }
  class LogHeader {
    maxMarker: string
    maxTimeMs: number
    count: number
    maxTimeNs: number
    constructor(properties?: LogHeader.$Properties)
    static encode(message: LogHeader.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LogHeader
  }
  namespace LogHeader {
    interface $Properties {
      maxMarker?: string | null
      maxTimeMs?: number | null
      count?: number | null
      maxTimeNs?: number | null
    }
  }
  class LogAddOp {
    entries: ClsLogEntry.$Properties[]
    monotonicInc: boolean
    constructor(properties?: LogAddOp.$Properties)
    static encode(message: LogAddOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LogAddOp
  }
  namespace LogAddOp {
    interface $Properties {
      entries?: ClsLogEntry.$Properties[] | null
      monotonicInc?: boolean | null
    }
  }
  class LogListOp {
    fromMs: number
    toMs: number
    marker: string
    max: number
    constructor(properties?: LogListOp.$Properties)
    static encode(message: LogListOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LogListOp
  }
  namespace LogListOp {
    interface $Properties {
      fromMs?: number | null
      toMs?: number | null
      marker?: string | null
      max?: number | null
    }
  }
  class LogListReply {
    entries: ClsLogEntry.$Properties[]
    marker: string
    truncated: boolean
    constructor(properties?: LogListReply.$Properties)
    static encode(message: LogListReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LogListReply
  }
  namespace LogListReply {
    interface $Properties {
      entries?: ClsLogEntry.$Properties[] | null
      marker?: string | null
      truncated?: boolean | null
    }
  }
  class LogTrimOp {
    fromMs: number
    toMs: number
    fromMarker: string
    toMarker: string
    constructor(properties?: LogTrimOp.$Properties)
    static encode(message: LogTrimOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LogTrimOp
  }
  namespace LogTrimOp {
    interface $Properties {
      fromMs?: number | null
      toMs?: number | null
      fromMarker?: string | null
      toMarker?: string | null
    }
  }
  class CasRef {
    source: string
    count: number
    constructor(properties?: CasRef.$Properties)
    static encode(message: CasRef.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CasRef
  }
  namespace CasRef {
    interface $Properties {
      source?: string | null
      count?: number | null
    }
  }
  class CasRefs {
    refs: CasRef.$Properties[]
    constructor(properties?: CasRefs.$Properties)
    static encode(message: CasRefs.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CasRefs
  }
  namespace CasRefs {
    interface $Properties {
      refs?: CasRef.$Properties[] | null
    }
  }
  class CasOp {
    source: string
    data: Uint8Array
    constructor(properties?: CasOp.$Properties)
    static encode(message: CasOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CasOp
  }
  namespace CasOp {
    interface $Properties {
      source?: string | null
      data?: Uint8Array | null
    }
  }
  class RgwPrepareOp {
    key: string
    tag: string
    value: Uint8Array
    constructor(properties?: RgwPrepareOp.$Properties)
    static encode(message: RgwPrepareOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwPrepareOp
  }
  namespace RgwPrepareOp {
    interface $Properties {
      key?: string | null
      tag?: string | null
      value?: Uint8Array | null
    }
  }
  class RgwCompleteOp {
    key: string
    tag: string
    kind: number
    version: number
    entry: Uint8Array
    constructor(properties?: RgwCompleteOp.$Properties)
    static encode(message: RgwCompleteOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwCompleteOp
  }
  namespace RgwCompleteOp {
    interface $Properties {
      key?: string | null
      tag?: string | null
      kind?: number | null
      version?: number | null
      entry?: Uint8Array | null
    }
  }
  class RgwListOp {
    prefix: string
    marker: string
    max: number
    delimiter: string
    constructor(properties?: RgwListOp.$Properties)
    static encode(message: RgwListOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwListOp
  }
  namespace RgwListOp {
    interface $Properties {
      prefix?: string | null
      marker?: string | null
      max?: number | null
      delimiter?: string | null
    }
  }
  class RgwIndexEntry {
    key: string
    version: number
    entry: Uint8Array
    constructor(properties?: RgwIndexEntry.$Properties)
    static encode(message: RgwIndexEntry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwIndexEntry
  }
  namespace RgwIndexEntry {
    interface $Properties {
      key?: string | null
      version?: number | null
      entry?: Uint8Array | null
    }
  }
  class RgwListReply {
    entries: RgwIndexEntry.$Properties[]
    truncated: boolean
    constructor(properties?: RgwListReply.$Properties)
    static encode(message: RgwListReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwListReply
  }
  namespace RgwListReply {
    interface $Properties {
      entries?: RgwIndexEntry.$Properties[] | null
      truncated?: boolean | null
    }
  }
  class MdsInfo {
    name: string
    gid: number
    addr?: Addr.$Properties | null
    radosAddr: string
    state: string
    rank: number
    incarnation: number
    stateSeq: number
    bootMs: number
    fscid: number
    health: string[]
    laggySinceMs: number
    constructor(properties?: MdsInfo.$Properties)
    static encode(message: MdsInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsInfo
  }
  namespace MdsInfo {
    interface $Properties {
      name?: string | null
      gid?: number | null
      addr?: Addr.$Properties | null
      radosAddr?: string | null
      state?: string | null
      rank?: number | null
      incarnation?: number | null
      stateSeq?: number | null
      bootMs?: number | null
      fscid?: number | null
      health?: string[] | null
      laggySinceMs?: number | null
    }
  }
  class MdsMap {
    fscid: number
    name: string
    epoch: number
    createdMs: number
    modifiedMs: number
    dataPools: number[]
    metadataPool: number
    maxMds: number
    maxFileSize: number
    sessionTimeoutMs: number
    sessionAutocloseMs: number
    upRanks: number[]
    failed: number[]
    damaged: number[]
    stopped: number[]
    flags: number
    lastFailureOsdEpoch: number
    options: { [k: string]: string }
    incarnations: number
    constructor(properties?: MdsMap.$Properties)
    static encode(message: MdsMap.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsMap
  }
  namespace MdsMap {
    interface $Properties {
      fscid?: number | null
      name?: string | null
      epoch?: number | null
      createdMs?: number | null
      modifiedMs?: number | null
      dataPools?: number[] | null
      metadataPool?: number | null
      maxMds?: number | null
      maxFileSize?: number | null
      sessionTimeoutMs?: number | null
      sessionAutocloseMs?: number | null
      upRanks?: number[] | null
      failed?: number[] | null
      damaged?: number[] | null
      stopped?: number[] | null
      flags?: number | null
      lastFailureOsdEpoch?: number | null
      options?: { [k: string]: string } | null
      incarnations?: number | null
    }
  }
  class FsMap {
    epoch: number
    filesystems: MdsMap.$Properties[]
    daemons: MdsInfo.$Properties[]
    nextFscid: number
    fsid: string
    modifiedMs: number
    constructor(properties?: FsMap.$Properties)
    static encode(message: FsMap.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): FsMap
  }
  namespace FsMap {
    interface $Properties {
      epoch?: number | null
      filesystems?: MdsMap.$Properties[] | null
      daemons?: MdsInfo.$Properties[] | null
      nextFscid?: number | null
      fsid?: string | null
      modifiedMs?: number | null
    }
  }
  class FsMaps {
    map?: FsMap.$Properties | null
    constructor(properties?: FsMaps.$Properties)
    static encode(message: FsMaps.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): FsMaps
  }
  namespace FsMaps {
    interface $Properties {
      map?: FsMap.$Properties | null
    }
  }
  class MdsBeacon {
    fsid: string
    gid: number
    name: string
    addr?: Addr.$Properties | null
    radosAddr: string
    state: string
    seq: number
    epoch: number
    metadata: { [k: string]: string }
    health: string[]
    stopping: boolean
    damage: string
    constructor(properties?: MdsBeacon.$Properties)
    static encode(message: MdsBeacon.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsBeacon
  }
  namespace MdsBeacon {
    interface $Properties {
      fsid?: string | null
      gid?: number | null
      name?: string | null
      addr?: Addr.$Properties | null
      radosAddr?: string | null
      state?: string | null
      seq?: number | null
      epoch?: number | null
      metadata?: { [k: string]: string } | null
      health?: string[] | null
      stopping?: boolean | null
      damage?: string | null
    }
  }
  class MdsFailure {
    gid: number
    reporter: string
    constructor(properties?: MdsFailure.$Properties)
    static encode(message: MdsFailure.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsFailure
  }
  namespace MdsFailure {
    interface $Properties {
      gid?: number | null
      reporter?: string | null
    }
  }
  class MdsBeaconReply {
    seq: number
    epoch: number
    state: string
    constructor(properties?: MdsBeaconReply.$Properties)
    static encode(message: MdsBeaconReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsBeaconReply
  }
  namespace MdsBeaconReply {
    interface $Properties {
      seq?: number | null
      epoch?: number | null
      state?: string | null
    }
  }
  class FileLayout {
    stripeUnit: number
    stripeCount: number
    objectSize: number
    pool: number
    poolNamespace: string
    constructor(properties?: FileLayout.$Properties)
    static encode(message: FileLayout.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): FileLayout
  }
  namespace FileLayout {
    interface $Properties {
      stripeUnit?: number | null
      stripeCount?: number | null
      objectSize?: number | null
      pool?: number | null
      poolNamespace?: string | null
    }
  }
  class TimeSpec {
    sec: number
    nsec: number
    constructor(properties?: TimeSpec.$Properties)
    static encode(message: TimeSpec.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): TimeSpec
  }
  namespace TimeSpec {
    interface $Properties {
      sec?: number | null
      nsec?: number | null
    }
  }
  class RStat {
    rbytes: number
    rfiles: number
    rsubdirs: number
    rctime?: TimeSpec.$Properties | null
    rsnaps: number
    constructor(properties?: RStat.$Properties)
    static encode(message: RStat.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RStat
  }
  namespace RStat {
    interface $Properties {
      rbytes?: number | null
      rfiles?: number | null
      rsubdirs?: number | null
      rctime?: TimeSpec.$Properties | null
      rsnaps?: number | null
    }
  }
  class MdsSnapContext {
    seq: number
    snaps: number[]
    constructor(properties?: MdsSnapContext.$Properties)
    static encode(message: MdsSnapContext.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsSnapContext
  }
  namespace MdsSnapContext {
    interface $Properties {
      seq?: number | null
      snaps?: number[] | null
    }
  }
  class InodeStat {
    ino: number
    snapid: number
    version: number
    mode: number
    uid: number
    gid: number
    nlink: number
    size: number
    maxSize: number
    mtime?: TimeSpec.$Properties | null
    ctime?: TimeSpec.$Properties | null
    atime?: TimeSpec.$Properties | null
    btime?: TimeSpec.$Properties | null
    timeWarpSeq: number
    truncateSeq: number
    layout?: FileLayout.$Properties | null
    symlink: string
    xattrs: KeyValue.$Properties[]
    xattrVersion: number
    files: number
    subdirs: number
    rstat?: RStat.$Properties | null
    quotaMaxBytes: number
    quotaMaxFiles: number
    snapContext?: MdsSnapContext.$Properties | null
    rdev: number
    cap?: CapGrant.$Properties | null
    quotaIno: number
    constructor(properties?: InodeStat.$Properties)
    static encode(message: InodeStat.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): InodeStat
  }
  namespace InodeStat {
    interface $Properties {
      ino?: number | null
      snapid?: number | null
      version?: number | null
      mode?: number | null
      uid?: number | null
      gid?: number | null
      nlink?: number | null
      size?: number | null
      maxSize?: number | null
      mtime?: TimeSpec.$Properties | null
      ctime?: TimeSpec.$Properties | null
      atime?: TimeSpec.$Properties | null
      btime?: TimeSpec.$Properties | null
      timeWarpSeq?: number | null
      truncateSeq?: number | null
      layout?: FileLayout.$Properties | null
      symlink?: string | null
      xattrs?: KeyValue.$Properties[] | null
      xattrVersion?: number | null
      files?: number | null
      subdirs?: number | null
      rstat?: RStat.$Properties | null
      quotaMaxBytes?: number | null
      quotaMaxFiles?: number | null
      snapContext?: MdsSnapContext.$Properties | null
      rdev?: number | null
      cap?: CapGrant.$Properties | null
      quotaIno?: number | null
    }
  }
  class CapGrant {
    capId: number
    caps: number
    wanted: number
    seq: number
    migrateSeq: number
    constructor(properties?: CapGrant.$Properties)
    static encode(message: CapGrant.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CapGrant
  }
  namespace CapGrant {
    interface $Properties {
      capId?: number | null
      caps?: number | null
      wanted?: number | null
      seq?: number | null
      migrateSeq?: number | null
    }
  }
  class DentryStat {
    name: string
    inode?: InodeStat.$Properties | null
    constructor(properties?: DentryStat.$Properties)
    static encode(message: DentryStat.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): DentryStat
  }
  namespace DentryStat {
    interface $Properties {
      name?: string | null
      inode?: InodeStat.$Properties | null
    }
  }
  class ClientSession {
    op: number
    seq: number
    clientId: number
    radosAddr: string
    metadata: { [k: string]: string }
    maxCaps: number
    error: string
    timeoutMs: number
    autocloseMs: number
    fs: string
    osdEpoch: number
    waitsFor: string
    ino: number
    process: string
    constructor(properties?: ClientSession.$Properties)
    static encode(message: ClientSession.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClientSession
  }
  namespace ClientSession {
    interface $Properties {
      op?: number | null
      seq?: number | null
      clientId?: number | null
      radosAddr?: string | null
      metadata?: { [k: string]: string } | null
      maxCaps?: number | null
      error?: string | null
      timeoutMs?: number | null
      autocloseMs?: number | null
      fs?: string | null
      osdEpoch?: number | null
      waitsFor?: string | null
      ino?: number | null
      process?: string | null
    }
  }
  class ClientReconnect {
    caps: ReconnectCap.$Properties[]
    locks: FileLock.$Properties[]
    radosAddr: string
    last: boolean
    clientId: number
    unsafe: ClientRequest.$Properties[]
    constructor(properties?: ClientReconnect.$Properties)
    static encode(message: ClientReconnect.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClientReconnect
  }
  namespace ClientReconnect {
    interface $Properties {
      caps?: ReconnectCap.$Properties[] | null
      locks?: FileLock.$Properties[] | null
      radosAddr?: string | null
      last?: boolean | null
      clientId?: number | null
      unsafe?: ClientRequest.$Properties[] | null
    }
  }
  class ReconnectCap {
    ino: number
    capId: number
    wanted: number
    issued: number
    size: number
    mtime?: TimeSpec.$Properties | null
    atime?: TimeSpec.$Properties | null
    path: string
    pathBase: number
    dirty: number
    opens: number
    truncateSeq: number
    timeWarpSeq: number
    constructor(properties?: ReconnectCap.$Properties)
    static encode(message: ReconnectCap.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ReconnectCap
  }
  namespace ReconnectCap {
    interface $Properties {
      ino?: number | null
      capId?: number | null
      wanted?: number | null
      issued?: number | null
      size?: number | null
      mtime?: TimeSpec.$Properties | null
      atime?: TimeSpec.$Properties | null
      path?: string | null
      pathBase?: number | null
      dirty?: number | null
      opens?: number | null
      truncateSeq?: number | null
      timeWarpSeq?: number | null
    }
  }
  class ClientRequest {
    tid: number
    oldestTid: number
    op: number
    retry: number
    replayed: boolean
    ino: number
    path: string
    snapid: number
    ino2: number
    path2: string
    uid: number
    gid: number
    gids: number[]
    stamp?: TimeSpec.$Properties | null
    mode: number
    flags: number
    wanted: number
    mask: number
    size: number
    mtime?: TimeSpec.$Properties | null
    atime?: TimeSpec.$Properties | null
    setUid: number
    setGid: number
    name: string
    value: Uint8Array
    layout?: FileLayout.$Properties | null
    after: string
    max: number
    frag: number
    fragOffset: number
    lock?: FileLock.$Properties | null
    releases: CapRelease.$Properties[]
    noFollow: boolean
    sync: boolean
    event: number
    made: number
    vouch: boolean
    constructor(properties?: ClientRequest.$Properties)
    static encode(message: ClientRequest.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClientRequest
  }
  namespace ClientRequest {
    interface $Properties {
      tid?: number | null
      oldestTid?: number | null
      op?: number | null
      retry?: number | null
      replayed?: boolean | null
      ino?: number | null
      path?: string | null
      snapid?: number | null
      ino2?: number | null
      path2?: string | null
      uid?: number | null
      gid?: number | null
      gids?: number[] | null
      stamp?: TimeSpec.$Properties | null
      mode?: number | null
      flags?: number | null
      wanted?: number | null
      mask?: number | null
      size?: number | null
      mtime?: TimeSpec.$Properties | null
      atime?: TimeSpec.$Properties | null
      setUid?: number | null
      setGid?: number | null
      name?: string | null
      value?: Uint8Array | null
      layout?: FileLayout.$Properties | null
      after?: string | null
      max?: number | null
      frag?: number | null
      fragOffset?: number | null
      lock?: FileLock.$Properties | null
      releases?: CapRelease.$Properties[] | null
      noFollow?: boolean | null
      sync?: boolean | null
      event?: number | null
      made?: number | null
      vouch?: boolean | null
    }
  }
  class CapRelease {
    ino: number
    capId: number
    caps: number
    wanted: number
    seq: number
    constructor(properties?: CapRelease.$Properties)
    static encode(message: CapRelease.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CapRelease
  }
  namespace CapRelease {
    interface $Properties {
      ino?: number | null
      capId?: number | null
      caps?: number | null
      wanted?: number | null
      seq?: number | null
    }
  }
  class ClientReply {
    tid: number
    result: number
    trace: DentryStat.$Properties[]
    base?: InodeStat.$Properties | null
    target?: InodeStat.$Properties | null
    entries: DentryStat.$Properties[]
    dirEnd: boolean
    dirComplete: boolean
    nextAfter: string
    nextFrag: number
    value: Uint8Array
    pairs: KeyValue.$Properties[]
    created: boolean
    lock?: FileLock.$Properties | null
    snaps: SnapInfo.$Properties[]
    snapTraceLen: number
    statfs?: FsStat.$Properties | null
    dir?: InodeStat.$Properties | null
    dir2?: InodeStat.$Properties | null
    stoppedAt: string
    event: number
    safe: number
    voucher: Uint8Array
    constructor(properties?: ClientReply.$Properties)
    static encode(message: ClientReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClientReply
  }
  namespace ClientReply {
    interface $Properties {
      tid?: number | null
      result?: number | null
      trace?: DentryStat.$Properties[] | null
      base?: InodeStat.$Properties | null
      target?: InodeStat.$Properties | null
      entries?: DentryStat.$Properties[] | null
      dirEnd?: boolean | null
      dirComplete?: boolean | null
      nextAfter?: string | null
      nextFrag?: number | null
      value?: Uint8Array | null
      pairs?: KeyValue.$Properties[] | null
      created?: boolean | null
      lock?: FileLock.$Properties | null
      snaps?: SnapInfo.$Properties[] | null
      snapTraceLen?: number | null
      statfs?: FsStat.$Properties | null
      dir?: InodeStat.$Properties | null
      dir2?: InodeStat.$Properties | null
      stoppedAt?: string | null
      event?: number | null
      safe?: number | null
      voucher?: Uint8Array | null
    }
  }
  class SnapInfo {
    snapid: number
    name: string
    ino: number
    stamp?: TimeSpec.$Properties | null
    constructor(properties?: SnapInfo.$Properties)
    static encode(message: SnapInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): SnapInfo
  }
  namespace SnapInfo {
    interface $Properties {
      snapid?: number | null
      name?: string | null
      ino?: number | null
      stamp?: TimeSpec.$Properties | null
    }
  }
  class FsStat {
    totalBytes: number
    usedBytes: number
    availBytes: number
    files: number
    constructor(properties?: FsStat.$Properties)
    static encode(message: FsStat.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): FsStat
  }
  namespace FsStat {
    interface $Properties {
      totalBytes?: number | null
      usedBytes?: number | null
      availBytes?: number | null
      files?: number | null
    }
  }
  class FileLock {
    ino: number
    rule: number
    type: number
    start: number
    length: number
    owner: number
    pid: number
    wait: boolean
    clientId: number
    waitId: number
    constructor(properties?: FileLock.$Properties)
    static encode(message: FileLock.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): FileLock
  }
  namespace FileLock {
    interface $Properties {
      ino?: number | null
      rule?: number | null
      type?: number | null
      start?: number | null
      length?: number | null
      owner?: number | null
      pid?: number | null
      wait?: boolean | null
      clientId?: number | null
      waitId?: number | null
    }
  }
  class ClientCaps {
    op: number
    ino: number
    capId: number
    seq: number
    issueSeq: number
    caps: number
    wanted: number
    dirty: number
    flushTid: number
    size: number
    maxSize: number
    mtime?: TimeSpec.$Properties | null
    atime?: TimeSpec.$Properties | null
    ctime?: TimeSpec.$Properties | null
    truncateSeq: number
    timeWarpSeq: number
    inode?: InodeStat.$Properties | null
    snapContext?: MdsSnapContext.$Properties | null
    sync: boolean
    migrateSeq: number
    constructor(properties?: ClientCaps.$Properties)
    static encode(message: ClientCaps.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClientCaps
  }
  namespace ClientCaps {
    interface $Properties {
      op?: number | null
      ino?: number | null
      capId?: number | null
      seq?: number | null
      issueSeq?: number | null
      caps?: number | null
      wanted?: number | null
      dirty?: number | null
      flushTid?: number | null
      size?: number | null
      maxSize?: number | null
      mtime?: TimeSpec.$Properties | null
      atime?: TimeSpec.$Properties | null
      ctime?: TimeSpec.$Properties | null
      truncateSeq?: number | null
      timeWarpSeq?: number | null
      inode?: InodeStat.$Properties | null
      snapContext?: MdsSnapContext.$Properties | null
      sync?: boolean | null
      migrateSeq?: number | null
    }
  }
  class ClientCapRelease {
    caps: CapRelease.$Properties[]
    constructor(properties?: ClientCapRelease.$Properties)
    static encode(message: ClientCapRelease.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClientCapRelease
  }
  namespace ClientCapRelease {
    interface $Properties {
      caps?: CapRelease.$Properties[] | null
    }
  }
  class ClientSnap {
    tid: number
    inos: number[]
    snapContext?: MdsSnapContext.$Properties | null
    constructor(properties?: ClientSnap.$Properties)
    static encode(message: ClientSnap.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClientSnap
  }
  namespace ClientSnap {
    interface $Properties {
      tid?: number | null
      inos?: number[] | null
      snapContext?: MdsSnapContext.$Properties | null
    }
  }
  class ClientSnapAck {
    tid: number
    constructor(properties?: ClientSnapAck.$Properties)
    static encode(message: ClientSnapAck.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClientSnapAck
  }
  namespace ClientSnapAck {
    interface $Properties {
      tid?: number | null
    }
  }
  class ClientQuota {
    ino: number
    maxBytes: number
    maxFiles: number
    rstat?: RStat.$Properties | null
    constructor(properties?: ClientQuota.$Properties)
    static encode(message: ClientQuota.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ClientQuota
  }
  namespace ClientQuota {
    interface $Properties {
      ino?: number | null
      maxBytes?: number | null
      maxFiles?: number | null
      rstat?: RStat.$Properties | null
    }
  }
  class MdsCommand {
    tid: number
    cmd: string
    constructor(properties?: MdsCommand.$Properties)
    static encode(message: MdsCommand.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsCommand
  }
  namespace MdsCommand {
    interface $Properties {
      tid?: number | null
      cmd?: string | null
    }
  }
  class MdsCommandReply {
    tid: number
    rc: number
    outs: string
    constructor(properties?: MdsCommandReply.$Properties)
    static encode(message: MdsCommandReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsCommandReply
  }
  namespace MdsCommandReply {
    interface $Properties {
      tid?: number | null
      rc?: number | null
      outs?: string | null
    }
  }
  class MdsLink {
    dir: number
    name: string
    constructor(properties?: MdsLink.$Properties)
    static encode(message: MdsLink.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsLink
  }
  namespace MdsLink {
    interface $Properties {
      dir?: number | null
      name?: string | null
    }
  }
  class MdsLinks {
    links: MdsLink.$Properties[]
    constructor(properties?: MdsLinks.$Properties)
    static encode(message: MdsLinks.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsLinks
  }
  namespace MdsLinks {
    interface $Properties {
      links?: MdsLink.$Properties[] | null
    }
  }
  class MdsInode {
    ino: number
    mode: number
    uid: number
    gid: number
    nlink: number
    rdev: number
    size: number
    maxSize: number
    mtime?: TimeSpec.$Properties | null
    ctime?: TimeSpec.$Properties | null
    atime?: TimeSpec.$Properties | null
    btime?: TimeSpec.$Properties | null
    version: number
    xattrVersion: number
    timeWarpSeq: number
    truncateSeq: number
    truncateFrom: number
    layout?: FileLayout.$Properties | null
    symlink: string
    xattrs: KeyValue.$Properties[]
    files: number
    subdirs: number
    rstat?: RStat.$Properties | null
    accounted?: RStat.$Properties | null
    frags: number[]
    quotaMaxBytes: number
    quotaMaxFiles: number
    layoutSet: boolean
    first: number
    snaps: SnapInfo.$Properties[]
    pastSnaps: number[]
    born: number
    constructor(properties?: MdsInode.$Properties)
    static encode(message: MdsInode.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsInode
  }
  namespace MdsInode {
    interface $Properties {
      ino?: number | null
      mode?: number | null
      uid?: number | null
      gid?: number | null
      nlink?: number | null
      rdev?: number | null
      size?: number | null
      maxSize?: number | null
      mtime?: TimeSpec.$Properties | null
      ctime?: TimeSpec.$Properties | null
      atime?: TimeSpec.$Properties | null
      btime?: TimeSpec.$Properties | null
      version?: number | null
      xattrVersion?: number | null
      timeWarpSeq?: number | null
      truncateSeq?: number | null
      truncateFrom?: number | null
      layout?: FileLayout.$Properties | null
      symlink?: string | null
      xattrs?: KeyValue.$Properties[] | null
      files?: number | null
      subdirs?: number | null
      rstat?: RStat.$Properties | null
      accounted?: RStat.$Properties | null
      frags?: number[] | null
      quotaMaxBytes?: number | null
      quotaMaxFiles?: number | null
      layoutSet?: boolean | null
      first?: number | null
      snaps?: SnapInfo.$Properties[] | null
      pastSnaps?: number[] | null
      born?: number | null
    }
  }
  class MdsDentry {
    first: number
    inode?: MdsInode.$Properties | null
    remoteIno: number
    remoteType: number
    constructor(properties?: MdsDentry.$Properties)
    static encode(message: MdsDentry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsDentry
  }
  namespace MdsDentry {
    interface $Properties {
      first?: number | null
      inode?: MdsInode.$Properties | null
      remoteIno?: number | null
      remoteType?: number | null
    }
  }
  class MdsFnode {
    entries: number
    parent: number
    name: string
    constructor(properties?: MdsFnode.$Properties)
    static encode(message: MdsFnode.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsFnode
  }
  namespace MdsFnode {
    interface $Properties {
      entries?: number | null
      parent?: number | null
      name?: string | null
    }
  }
  class MdsUpdate {
    oid: string
    set: KeyValue.$Properties[]
    remove: string[]
    header: Uint8Array
    hasHeader: boolean
    drop: boolean
    constructor(properties?: MdsUpdate.$Properties)
    static encode(message: MdsUpdate.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsUpdate
  }
  namespace MdsUpdate {
    interface $Properties {
      oid?: string | null
      set?: KeyValue.$Properties[] | null
      remove?: string[] | null
      header?: Uint8Array | null
      hasHeader?: boolean | null
      drop?: boolean | null
    }
  }
  class MdsEvent {
    seq: number
    op: string
    updates: MdsUpdate.$Properties[]
    constructor(properties?: MdsEvent.$Properties)
    static encode(message: MdsEvent.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsEvent
  }
  namespace MdsEvent {
    interface $Properties {
      seq?: number | null
      op?: string | null
      updates?: MdsUpdate.$Properties[] | null
    }
  }
  class MdsJournalHeader {
    magic: string
    writePos: number
    expirePos: number
    trimmedPos: number
    objectSize: number
    incarnation: number
    seq: number
    constructor(properties?: MdsJournalHeader.$Properties)
    static encode(message: MdsJournalHeader.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsJournalHeader
  }
  namespace MdsJournalHeader {
    interface $Properties {
      magic?: string | null
      writePos?: number | null
      expirePos?: number | null
      trimmedPos?: number | null
      objectSize?: number | null
      incarnation?: number | null
      seq?: number | null
    }
  }
  class MdsSessionRecord {
    clientId: number
    peer: string
    nonce: number
    radosAddr: string
    metadata: { [k: string]: string }
    process: string
    constructor(properties?: MdsSessionRecord.$Properties)
    static encode(message: MdsSessionRecord.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsSessionRecord
  }
  namespace MdsSessionRecord {
    interface $Properties {
      clientId?: number | null
      peer?: string | null
      nonce?: number | null
      radosAddr?: string | null
      metadata?: { [k: string]: string } | null
      process?: string | null
    }
  }
  class MdsCompleted {
    result: number
    ino: number
    created: boolean
    snapid: number
    constructor(properties?: MdsCompleted.$Properties)
    static encode(message: MdsCompleted.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsCompleted
  }
  namespace MdsCompleted {
    interface $Properties {
      result?: number | null
      ino?: number | null
      created?: boolean | null
      snapid?: number | null
    }
  }
  class MdsCounter {
    value: number
    constructor(properties?: MdsCounter.$Properties)
    static encode(message: MdsCounter.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsCounter
  }
  namespace MdsCounter {
    interface $Properties {
      value?: number | null
    }
  }
  class MdsVoucher {
    request: Uint8Array
    signature: Uint8Array
    constructor(properties?: MdsVoucher.$Properties)
    static encode(message: MdsVoucher.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsVoucher
  }
  namespace MdsVoucher {
    interface $Properties {
      request?: Uint8Array | null
      signature?: Uint8Array | null
    }
  }
  class MdsVoucherKey {
    value: Uint8Array
    constructor(properties?: MdsVoucherKey.$Properties)
    static encode(message: MdsVoucherKey.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsVoucherKey
  }
  namespace MdsVoucherKey {
    interface $Properties {
      value?: Uint8Array | null
    }
  }
  class MdsPurgeItem {
    kind: number
    ino: number
    layout?: FileLayout.$Properties | null
    bytes: number
    snapContext?: MdsSnapContext.$Properties | null
    oids: string[]
    snapid: number
    constructor(properties?: MdsPurgeItem.$Properties)
    static encode(message: MdsPurgeItem.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsPurgeItem
  }
  namespace MdsPurgeItem {
    interface $Properties {
      kind?: number | null
      ino?: number | null
      layout?: FileLayout.$Properties | null
      bytes?: number | null
      snapContext?: MdsSnapContext.$Properties | null
      oids?: string[] | null
      snapid?: number | null
    }
  }
  class MdsOpenFile {
    dir: number
    name: string
    constructor(properties?: MdsOpenFile.$Properties)
    static encode(message: MdsOpenFile.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsOpenFile
  }
  namespace MdsOpenFile {
    interface $Properties {
      dir?: number | null
      name?: string | null
    }
  }
  class MdsSnapRecord {
    snapid: number
    name: string
    ino: number
    stamp?: TimeSpec.$Properties | null
    inode?: MdsInode.$Properties | null
    removing: boolean
    constructor(properties?: MdsSnapRecord.$Properties)
    static encode(message: MdsSnapRecord.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MdsSnapRecord
  }
  namespace MdsSnapRecord {
    interface $Properties {
      snapid?: number | null
      name?: string | null
      ino?: number | null
      stamp?: TimeSpec.$Properties | null
      inode?: MdsInode.$Properties | null
      removing?: boolean | null
    }
  }
  class StoreEntry {
    prefix: string
    key: string
    value: Uint8Array
    constructor(properties?: StoreEntry.$Properties)
    static encode(message: StoreEntry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreEntry
  }
  namespace StoreEntry {
    interface $Properties {
      prefix?: string | null
      key?: string | null
      value?: Uint8Array | null
    }
  }
  class MonPaxos {
    op: number
    epoch: number
    quorum: number[]
    first: number
    last: number
    pn: number
    version: number
    value: Uint8Array
    pendingPn: number
    pendingVersion: number
    pendingValue: Uint8Array
    valuesFrom: number
    values: Uint8Array[]
    round: number
    echo: number
    confirmed: number
    stamp: number
    guardReign: number
    guardRemainingMs: number
    guardExact: boolean
    cookie: number
    chunk: number
    end: boolean
    entries: StoreEntry.$Properties[]
    active: boolean
    membersEpoch: number
    seat: string
    constructor(properties?: MonPaxos.$Properties)
    static encode(message: MonPaxos.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonPaxos
  }
  namespace MonPaxos {
    interface $Properties {
      op?: number | null
      epoch?: number | null
      quorum?: number[] | null
      first?: number | null
      last?: number | null
      pn?: number | null
      version?: number | null
      value?: Uint8Array | null
      pendingPn?: number | null
      pendingVersion?: number | null
      pendingValue?: Uint8Array | null
      valuesFrom?: number | null
      values?: Uint8Array[] | null
      round?: number | null
      echo?: number | null
      confirmed?: number | null
      stamp?: number | null
      guardReign?: number | null
      guardRemainingMs?: number | null
      guardExact?: boolean | null
      cookie?: number | null
      chunk?: number | null
      end?: boolean | null
      entries?: StoreEntry.$Properties[] | null
      active?: boolean | null
      membersEpoch?: number | null
      seat?: string | null
    }
  }
  class MonJoin {
    seat: string
    addr?: Addr.$Properties | null
    grpcAddr?: Addr.$Properties | null
    constructor(properties?: MonJoin.$Properties)
    static encode(message: MonJoin.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonJoin
  }
  namespace MonJoin {
    interface $Properties {
      seat?: string | null
      addr?: Addr.$Properties | null
      grpcAddr?: Addr.$Properties | null
    }
  }
  class MonRefusal {
    why: string
    isRemoved: boolean
    constructor(properties?: MonRefusal.$Properties)
    static encode(message: MonRefusal.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonRefusal
  }
  namespace MonRefusal {
    interface $Properties {
      why?: string | null
      isRemoved?: boolean | null
    }
  }
  class MonForward {
    tid: number
    from: string
    caps: { [k: string]: string }
    type: number
    body: Uint8Array
    everywhere: boolean
    host: string
    constructor(properties?: MonForward.$Properties)
    static encode(message: MonForward.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonForward
  }
  namespace MonForward {
    interface $Properties {
      tid?: number | null
      from?: string | null
      caps?: { [k: string]: string } | null
      type?: number | null
      body?: Uint8Array | null
      everywhere?: boolean | null
      host?: string | null
    }
  }
  class MonForwardReply {
    tid: number
    type: number
    body: Uint8Array
    end: boolean
    retry: boolean
    constructor(properties?: MonForwardReply.$Properties)
    static encode(message: MonForwardReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonForwardReply
  }
  namespace MonForwardReply {
    interface $Properties {
      tid?: number | null
      type?: number | null
      body?: Uint8Array | null
      end?: boolean | null
      retry?: boolean | null
    }
  }
  class MonRoute {
    to: string
    type: number
    body: Uint8Array
    constructor(properties?: MonRoute.$Properties)
    static encode(message: MonRoute.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonRoute
  }
  namespace MonRoute {
    interface $Properties {
      to?: string | null
      type?: number | null
      body?: Uint8Array | null
    }
  }
  class MonMemory {
    service: string
    state: Uint8Array
    constructor(properties?: MonMemory.$Properties)
    static encode(message: MonMemory.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonMemory
  }
  namespace MonMemory {
    interface $Properties {
      service?: string | null
      state?: Uint8Array | null
    }
  }
  class StoreWriteRecord {
    prefix: string
    key: string
    value?: Uint8Array | null
    constructor(properties?: StoreWriteRecord.$Properties)
    static encode(message: StoreWriteRecord.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreWriteRecord
  }
  namespace StoreWriteRecord {
    interface $Properties {
      prefix?: string | null
      key?: string | null
      value?: Uint8Array | null
    }
  }
  class MonTransaction {
    writes: StoreWriteRecord.$Properties[]
    constructor(properties?: MonTransaction.$Properties)
    static encode(message: MonTransaction.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonTransaction
  }
  namespace MonTransaction {
    interface $Properties {
      writes?: StoreWriteRecord.$Properties[] | null
    }
  }
  class MonIdentity {
    version: number
    fsid: string
    name: string
    createdMs: number
    constructor(properties?: MonIdentity.$Properties)
    static encode(message: MonIdentity.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MonIdentity
  }
  namespace MonIdentity {
    interface $Properties {
      version?: number | null
      fsid?: string | null
      name?: string | null
      createdMs?: number | null
    }
  }
  class PaxosPending {
    pn: number
    version: number
    value: Uint8Array
    constructor(properties?: PaxosPending.$Properties)
    static encode(message: PaxosPending.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PaxosPending
  }
  namespace PaxosPending {
    interface $Properties {
      pn?: number | null
      version?: number | null
      value?: Uint8Array | null
    }
  }
  class AuthEntity {
    name: string
    key: Uint8Array
    caps: { [k: string]: string }
    pendingKey: Uint8Array
    constructor(properties?: AuthEntity.$Properties)
    static encode(message: AuthEntity.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): AuthEntity
  }
  namespace AuthEntity {
    interface $Properties {
      name?: string | null
      key?: Uint8Array | null
      caps?: { [k: string]: string } | null
      pendingKey?: Uint8Array | null
    }
  }
  class AuthServiceSecrets {
    secrets: AuthServiceSecret.$Properties[]
    nextId: number
    constructor(properties?: AuthServiceSecrets.$Properties)
    static encode(message: AuthServiceSecrets.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): AuthServiceSecrets
  }
  namespace AuthServiceSecrets {
    interface $Properties {
      secrets?: AuthServiceSecret.$Properties[] | null
      nextId?: number | null
    }
  }
  class AuthServiceSecret {
    service: string
    secretId: number
    secret: Uint8Array
    createdMs: number
    expiresMs: number
    constructor(properties?: AuthServiceSecret.$Properties)
    static encode(message: AuthServiceSecret.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): AuthServiceSecret
  }
  namespace AuthServiceSecret {
    interface $Properties {
      service?: string | null
      secretId?: number | null
      secret?: Uint8Array | null
      createdMs?: number | null
      expiresMs?: number | null
    }
  }
  class StoredAnswer {
    request: string
    outs: string
    out: Uint8Array
    rc: number
    client: string
    tid: number
    oldestTid: number
    constructor(properties?: StoredAnswer.$Properties)
    static encode(message: StoredAnswer.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoredAnswer
  }
  namespace StoredAnswer {
    interface $Properties {
      request?: string | null
      outs?: string | null
      out?: Uint8Array | null
      rc?: number | null
      client?: string | null
      tid?: number | null
      oldestTid?: number | null
    }
  }
  class StoredLogEntries {
    entries: StoredLogEntry.$Properties[]
    constructor(properties?: StoredLogEntries.$Properties)
    static encode(message: StoredLogEntries.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoredLogEntries
  }
  namespace StoredLogEntries {
    interface $Properties {
      entries?: StoredLogEntry.$Properties[] | null
    }
  }
  class StoredLogEntry {
    name: string
    stampMs: number
    seq: number
    level: string
    channel: string
    text: string
    rank: string
    constructor(properties?: StoredLogEntry.$Properties)
    static encode(message: StoredLogEntry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoredLogEntry
  }
  namespace StoredLogEntry {
    interface $Properties {
      name?: string | null
      stampMs?: number | null
      seq?: number | null
      level?: string | null
      channel?: string | null
      text?: string | null
      rank?: string | null
    }
  }
  class PgMapMemory {
    reports: Uint8Array[]
    constructor(properties?: PgMapMemory.$Properties)
    static encode(message: PgMapMemory.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgMapMemory
  }
  namespace PgMapMemory {
    interface $Properties {
      reports?: Uint8Array[] | null
    }
  }
  class MsgrHello {
    version: number
    entity: string
    nonce: number
    policy: number
    session: Uint8Array
    resume: boolean
    attempt: number
    peerType: string
    auth: number
    ticket: Uint8Array
    challenge: Uint8Array
    inSeq: number
    features: number
    peerNonce: number
    process: string
    constructor(properties?: MsgrHello.$Properties)
    static encode(message: MsgrHello.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MsgrHello
  }
  namespace MsgrHello {
    interface $Properties {
      version?: number | null
      entity?: string | null
      nonce?: number | null
      policy?: number | null
      session?: Uint8Array | null
      resume?: boolean | null
      attempt?: number | null
      peerType?: string | null
      auth?: number | null
      ticket?: Uint8Array | null
      challenge?: Uint8Array | null
      inSeq?: number | null
      features?: number | null
      peerNonce?: number | null
      process?: string | null
    }
  }
  class MsgrChallenge {
    entity: string
    nonce: number
    challenge: Uint8Array
    version: number
    features: number
    constructor(properties?: MsgrChallenge.$Properties)
    static encode(message: MsgrChallenge.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MsgrChallenge
  }
  namespace MsgrChallenge {
    interface $Properties {
      entity?: string | null
      nonce?: number | null
      challenge?: Uint8Array | null
      version?: number | null
      features?: number | null
    }
  }
  class MsgrProof {
    proof: Uint8Array
    constructor(properties?: MsgrProof.$Properties)
    static encode(message: MsgrProof.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MsgrProof
  }
  namespace MsgrProof {
    interface $Properties {
      proof?: Uint8Array | null
    }
  }
  class MsgrReady {
    proof: Uint8Array
    inSeq: number
    constructor(properties?: MsgrReady.$Properties)
    static encode(message: MsgrReady.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MsgrReady
  }
  namespace MsgrReady {
    interface $Properties {
      proof?: Uint8Array | null
      inSeq?: number | null
    }
  }
  class MsgrRefuse {
    errno: number
    reason: string
    constructor(properties?: MsgrRefuse.$Properties)
    static encode(message: MsgrRefuse.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MsgrRefuse
  }
  namespace MsgrRefuse {
    interface $Properties {
      errno?: number | null
      reason?: string | null
    }
  }
  class MsgrBye {
    processEnds: boolean
    constructor(properties?: MsgrBye.$Properties)
    static encode(message: MsgrBye.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): MsgrBye
  }
  namespace MsgrBye {
    interface $Properties {
      processEnds?: boolean | null
    }
  }
  class TicketContents {
    name: string
    globalId: number
    caps: { [k: string]: string }
    sessionKey: Uint8Array
    expiresMs: number
    constructor(properties?: TicketContents.$Properties)
    static encode(message: TicketContents.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): TicketContents
  }
  namespace TicketContents {
    interface $Properties {
      name?: string | null
      globalId?: number | null
      caps?: { [k: string]: string } | null
      sessionKey?: Uint8Array | null
      expiresMs?: number | null
    }
  }
  class SealedTicket {
    version: number
    secretId: number
    sealed: Uint8Array
    constructor(properties?: SealedTicket.$Properties)
    static encode(message: SealedTicket.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): SealedTicket
  }
  namespace SealedTicket {
    interface $Properties {
      version?: number | null
      secretId?: number | null
      sealed?: Uint8Array | null
    }
  }
  class ObjectInfo {
    version?: Eversion.$Properties | null
    userVersion: number
    mtimeMs: number
    size: number
    dataDigest?: number | null
    lastReqid?: ReqId.$Properties | null
    priorVersion?: Eversion.$Properties | null
    snapshots?: ObjectSnaps.$Properties | null
    whiteout: boolean
    snaps: number[]
    watchers: WatcherInfo.$Properties[]
    allocHint?: AllocHint.$Properties | null
    locator: string
    mtimeNs: number
    constructor(properties?: ObjectInfo.$Properties)
    static encode(message: ObjectInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ObjectInfo
  }
  namespace ObjectInfo {
    interface $Properties {
      version?: Eversion.$Properties | null
      userVersion?: number | null
      mtimeMs?: number | null
      size?: number | null
      dataDigest?: number | null
      lastReqid?: ReqId.$Properties | null
      priorVersion?: Eversion.$Properties | null
      snapshots?: ObjectSnaps.$Properties | null
      whiteout?: boolean | null
      snaps?: number[] | null
      watchers?: WatcherInfo.$Properties[] | null
      allocHint?: AllocHint.$Properties | null
      locator?: string | null
      mtimeNs?: number | null
    }
  }
  class ObjectSnaps {
    seq: number
    clones: ObjectClone.$Properties[]
    constructor(properties?: ObjectSnaps.$Properties)
    static encode(message: ObjectSnaps.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ObjectSnaps
  }
  namespace ObjectSnaps {
    interface $Properties {
      seq?: number | null
      clones?: ObjectClone.$Properties[] | null
    }
  }
  class ObjectClone {
    id: number
    snaps: number[]
    size: number
    overlap: number[]
    constructor(properties?: ObjectClone.$Properties)
    static encode(message: ObjectClone.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ObjectClone
  }
  namespace ObjectClone {
    interface $Properties {
      id?: number | null
      snaps?: number[] | null
      size?: number | null
      overlap?: number[] | null
    }
  }
  class PgHistory {
    epochCreated: number
    epochPoolCreated: number
    lastEpochStarted: number
    lastIntervalStarted: number
    lastEpochClean: number
    lastIntervalClean: number
    sameUpSince: number
    sameIntervalSince: number
    samePrimarySince: number
    constructor(properties?: PgHistory.$Properties)
    static encode(message: PgHistory.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgHistory
  }
  namespace PgHistory {
    interface $Properties {
      epochCreated?: number | null
      epochPoolCreated?: number | null
      lastEpochStarted?: number | null
      lastIntervalStarted?: number | null
      lastEpochClean?: number | null
      lastIntervalClean?: number | null
      sameUpSince?: number | null
      sameIntervalSince?: number | null
      samePrimarySince?: number | null
    }
  }
  class PgInfo {
    pg?: PgId.$Properties | null
    lastUpdate?: Eversion.$Properties | null
    lastComplete?: Eversion.$Properties | null
    logTail?: Eversion.$Properties | null
    lastEpochStarted: number
    lastIntervalStarted: number
    lastUserVersion: number
    backfillMin: boolean
    lastBackfill?: ObjectId.$Properties | null
    history?: PgHistory.$Properties | null
    objects: number
    bytes: number
    purgedSnaps: number[]
    rolledTo?: Eversion.$Properties | null
    backfilledObjects: number
    scrub?: PgScrubInfo.$Properties | null
    statsInvalid: boolean
    doubt: number
    blankSince: number
    constructor(properties?: PgInfo.$Properties)
    static encode(message: PgInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgInfo
  }
  namespace PgInfo {
    interface $Properties {
      pg?: PgId.$Properties | null
      lastUpdate?: Eversion.$Properties | null
      lastComplete?: Eversion.$Properties | null
      logTail?: Eversion.$Properties | null
      lastEpochStarted?: number | null
      lastIntervalStarted?: number | null
      lastUserVersion?: number | null
      backfillMin?: boolean | null
      lastBackfill?: ObjectId.$Properties | null
      history?: PgHistory.$Properties | null
      objects?: number | null
      bytes?: number | null
      purgedSnaps?: number[] | null
      rolledTo?: Eversion.$Properties | null
      backfilledObjects?: number | null
      scrub?: PgScrubInfo.$Properties | null
      statsInvalid?: boolean | null
      doubt?: number | null
      blankSince?: number | null
    }
  }
  class PgFastInfo {
    lastUpdate?: Eversion.$Properties | null
    lastComplete?: Eversion.$Properties | null
    lastUserVersion: number
    objects: number
    bytes: number
    logTail?: Eversion.$Properties | null
    rolledTo?: Eversion.$Properties | null
    logKeys: number
    answersFrom?: Eversion.$Properties | null
    constructor(properties?: PgFastInfo.$Properties)
    static encode(message: PgFastInfo.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgFastInfo
  }
  namespace PgFastInfo {
    interface $Properties {
      lastUpdate?: Eversion.$Properties | null
      lastComplete?: Eversion.$Properties | null
      lastUserVersion?: number | null
      objects?: number | null
      bytes?: number | null
      logTail?: Eversion.$Properties | null
      rolledTo?: Eversion.$Properties | null
      logKeys?: number | null
      answersFrom?: Eversion.$Properties | null
    }
  }
  class PgLogEntry {
    op: number
    oid?: ObjectId.$Properties | null
    version?: Eversion.$Properties | null
    priorVersion?: Eversion.$Properties | null
    reqid?: ReqId.$Properties | null
    userVersion: number
    mtimeMs: number
    returnCode: number
    undoable: boolean
    snaps: number[]
    outputs: Uint8Array
    constructor(properties?: PgLogEntry.$Properties)
    static encode(message: PgLogEntry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgLogEntry
  }
  namespace PgLogEntry {
    interface $Properties {
      op?: number | null
      oid?: ObjectId.$Properties | null
      version?: Eversion.$Properties | null
      priorVersion?: Eversion.$Properties | null
      reqid?: ReqId.$Properties | null
      userVersion?: number | null
      mtimeMs?: number | null
      returnCode?: number | null
      undoable?: boolean | null
      snaps?: number[] | null
      outputs?: Uint8Array | null
    }
  }
  class PgLogDup {
    reqid?: ReqId.$Properties | null
    version?: Eversion.$Properties | null
    userVersion: number
    returnCode: number
    outputs: Uint8Array
    constructor(properties?: PgLogDup.$Properties)
    static encode(message: PgLogDup.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgLogDup
  }
  namespace PgLogDup {
    interface $Properties {
      reqid?: ReqId.$Properties | null
      version?: Eversion.$Properties | null
      userVersion?: number | null
      returnCode?: number | null
      outputs?: Uint8Array | null
    }
  }
  class PgLogSegment {
    entries: PgLogEntry.$Properties[]
    dups: PgLogDup.$Properties[]
    constructor(properties?: PgLogSegment.$Properties)
    static encode(message: PgLogSegment.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgLogSegment
  }
  namespace PgLogSegment {
    interface $Properties {
      entries?: PgLogEntry.$Properties[] | null
      dups?: PgLogDup.$Properties[] | null
    }
  }
  class PgMissingItem {
    oid?: ObjectId.$Properties | null
    need?: Eversion.$Properties | null
    have?: Eversion.$Properties | null
    constructor(properties?: PgMissingItem.$Properties)
    static encode(message: PgMissingItem.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgMissingItem
  }
  namespace PgMissingItem {
    interface $Properties {
      oid?: ObjectId.$Properties | null
      need?: Eversion.$Properties | null
      have?: Eversion.$Properties | null
    }
  }
  class PastInterval {
    first: number
    last: number
    up: number[]
    acting: number[]
    primary: number
    maybeWentRw: boolean
    unknown: boolean
    constructor(properties?: PastInterval.$Properties)
    static encode(message: PastInterval.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PastInterval
  }
  namespace PastInterval {
    interface $Properties {
      first?: number | null
      last?: number | null
      up?: number[] | null
      acting?: number[] | null
      primary?: number | null
      maybeWentRw?: boolean | null
      unknown?: boolean | null
    }
  }
  class PastIntervals {
    intervals: PastInterval.$Properties[]
    constructor(properties?: PastIntervals.$Properties)
    static encode(message: PastIntervals.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PastIntervals
  }
  namespace PastIntervals {
    interface $Properties {
      intervals?: PastInterval.$Properties[] | null
    }
  }
  class PgRecord {
    version: number
    compat: number
    info?: PgInfo.$Properties | null
    past?: PastIntervals.$Properties | null
    epoch: number
    pgNum: number
    snapIndexStale: boolean
    constructor(properties?: PgRecord.$Properties)
    static encode(message: PgRecord.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgRecord
  }
  namespace PgRecord {
    interface $Properties {
      version?: number | null
      compat?: number | null
      info?: PgInfo.$Properties | null
      past?: PastIntervals.$Properties | null
      epoch?: number | null
      pgNum?: number | null
      snapIndexStale?: boolean | null
    }
  }
  class OsdSuperblock {
    version: number
    compat: number
    oldestMap: number
    newestMap: number
    mounted: number
    constructor(properties?: OsdSuperblock.$Properties)
    static encode(message: OsdSuperblock.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdSuperblock
  }
  namespace OsdSuperblock {
    interface $Properties {
      version?: number | null
      compat?: number | null
      oldestMap?: number | null
      newestMap?: number | null
      mounted?: number | null
    }
  }
  class PgQuery {
    epoch: number
    pg?: PgId.$Properties | null
    type: number
    since?: Eversion.$Properties | null
    history?: PgHistory.$Properties | null
    constructor(properties?: PgQuery.$Properties)
    static encode(message: PgQuery.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgQuery
  }
  namespace PgQuery {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      type?: number | null
      since?: Eversion.$Properties | null
      history?: PgHistory.$Properties | null
    }
  }
  class PgNotify {
    epoch: number
    queryEpoch: number
    pg?: PgId.$Properties | null
    info?: PgInfo.$Properties | null
    past?: PastIntervals.$Properties | null
    readableMs: number
    constructor(properties?: PgNotify.$Properties)
    static encode(message: PgNotify.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgNotify
  }
  namespace PgNotify {
    interface $Properties {
      epoch?: number | null
      queryEpoch?: number | null
      pg?: PgId.$Properties | null
      info?: PgInfo.$Properties | null
      past?: PastIntervals.$Properties | null
      readableMs?: number | null
    }
  }
  class PgLogMsg {
    epoch: number
    queryEpoch: number
    pg?: PgId.$Properties | null
    info?: PgInfo.$Properties | null
    tail?: Eversion.$Properties | null
    head?: Eversion.$Properties | null
    entries: PgLogEntry.$Properties[]
    missing: PgMissingItem.$Properties[]
    past?: PastIntervals.$Properties | null
    activate: boolean
    leaseStamp: number
    leaseMs: number
    dups: PgLogDup.$Properties[]
    constructor(properties?: PgLogMsg.$Properties)
    static encode(message: PgLogMsg.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgLogMsg
  }
  namespace PgLogMsg {
    interface $Properties {
      epoch?: number | null
      queryEpoch?: number | null
      pg?: PgId.$Properties | null
      info?: PgInfo.$Properties | null
      tail?: Eversion.$Properties | null
      head?: Eversion.$Properties | null
      entries?: PgLogEntry.$Properties[] | null
      missing?: PgMissingItem.$Properties[] | null
      past?: PastIntervals.$Properties | null
      activate?: boolean | null
      leaseStamp?: number | null
      leaseMs?: number | null
      dups?: PgLogDup.$Properties[] | null
    }
  }
  class PgInfoMsg {
    epoch: number
    pg?: PgId.$Properties | null
    info?: PgInfo.$Properties | null
    activated: boolean
    leaseStamp: number
    constructor(properties?: PgInfoMsg.$Properties)
    static encode(message: PgInfoMsg.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgInfoMsg
  }
  namespace PgInfoMsg {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      info?: PgInfo.$Properties | null
      activated?: boolean | null
      leaseStamp?: number | null
    }
  }
  class PgRemove {
    epoch: number
    pg?: PgId.$Properties | null
    constructor(properties?: PgRemove.$Properties)
    static encode(message: PgRemove.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgRemove
  }
  namespace PgRemove {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
    }
  }
  class LeaseItem {
    pg?: PgId.$Properties | null
    epoch: number
    constructor(properties?: LeaseItem.$Properties)
    static encode(message: LeaseItem.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): LeaseItem
  }
  namespace LeaseItem {
    interface $Properties {
      pg?: PgId.$Properties | null
      epoch?: number | null
    }
  }
  class PgLease {
    stamp: number
    leaseMs: number
    items: LeaseItem.$Properties[]
    constructor(properties?: PgLease.$Properties)
    static encode(message: PgLease.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgLease
  }
  namespace PgLease {
    interface $Properties {
      stamp?: number | null
      leaseMs?: number | null
      items?: LeaseItem.$Properties[] | null
    }
  }
  class PgLeaseAck {
    stamp: number
    items: LeaseItem.$Properties[]
    constructor(properties?: PgLeaseAck.$Properties)
    static encode(message: PgLeaseAck.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgLeaseAck
  }
  namespace PgLeaseAck {
    interface $Properties {
      stamp?: number | null
      items?: LeaseItem.$Properties[] | null
    }
  }
  class StoreChange {
    op: number
    offset: number
    length: number
    dataLen: number
    pairs: KeyValue.$Properties[]
    keys: string[]
    gte: string
    lt: string
    value: Uint8Array
    oid?: ObjectId.$Properties | null
    to?: ObjectId.$Properties | null
    cid?: string | null
    toCid: string
    toOffset: number
    constructor(properties?: StoreChange.$Properties)
    static encode(message: StoreChange.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreChange
  }
  namespace StoreChange {
    interface $Properties {
      op?: number | null
      offset?: number | null
      length?: number | null
      dataLen?: number | null
      pairs?: KeyValue.$Properties[] | null
      keys?: string[] | null
      gte?: string | null
      lt?: string | null
      value?: Uint8Array | null
      oid?: ObjectId.$Properties | null
      to?: ObjectId.$Properties | null
      cid?: string | null
      toCid?: string | null
      toOffset?: number | null
    }
  }
  class RepOp {
    epoch: number
    pg?: PgId.$Properties | null
    entry?: PgLogEntry.$Properties | null
    changes: StoreChange.$Properties[]
    trimTo?: Eversion.$Properties | null
    objects: number
    bytes: number
    committedTo?: Eversion.$Properties | null
    before: PgLogEntry.$Properties[]
    purgedSnaps: number[]
    traceparent: string
    replyWithOthers: boolean
    logOnly: boolean
    constructor(properties?: RepOp.$Properties)
    static encode(message: RepOp.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RepOp
  }
  namespace RepOp {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      entry?: PgLogEntry.$Properties | null
      changes?: StoreChange.$Properties[] | null
      trimTo?: Eversion.$Properties | null
      objects?: number | null
      bytes?: number | null
      committedTo?: Eversion.$Properties | null
      before?: PgLogEntry.$Properties[] | null
      purgedSnaps?: number[] | null
      traceparent?: string | null
      replyWithOthers?: boolean | null
      logOnly?: boolean | null
    }
  }
  class EcRead {
    epoch: number
    pg?: PgId.$Properties | null
    tid: number
    oid?: ObjectId.$Properties | null
    version?: Eversion.$Properties | null
    offset: number
    length: number
    attrs: boolean
    traceparent: string
    constructor(properties?: EcRead.$Properties)
    static encode(message: EcRead.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): EcRead
  }
  namespace EcRead {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      tid?: number | null
      oid?: ObjectId.$Properties | null
      version?: Eversion.$Properties | null
      offset?: number | null
      length?: number | null
      attrs?: boolean | null
      traceparent?: string | null
    }
  }
  class EcReadReply {
    epoch: number
    pg?: PgId.$Properties | null
    tid: number
    result: number
    attrs: KeyValue.$Properties[]
    constructor(properties?: EcReadReply.$Properties)
    static encode(message: EcReadReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): EcReadReply
  }
  namespace EcReadReply {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      tid?: number | null
      result?: number | null
      attrs?: KeyValue.$Properties[] | null
    }
  }
  class EcRollForward {
    epoch: number
    pg?: PgId.$Properties | null
    to?: Eversion.$Properties | null
    constructor(properties?: EcRollForward.$Properties)
    static encode(message: EcRollForward.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): EcRollForward
  }
  namespace EcRollForward {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      to?: Eversion.$Properties | null
    }
  }
  class RepOpReply {
    epoch: number
    pg?: PgId.$Properties | null
    version?: Eversion.$Properties | null
    result: number
    roomBytes?: number | null
    more: RepOpReply.$Properties[]
    constructor(properties?: RepOpReply.$Properties)
    static encode(message: RepOpReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RepOpReply
  }
  namespace RepOpReply {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      version?: Eversion.$Properties | null
      result?: number | null
      roomBytes?: number | null
      more?: RepOpReply.$Properties[] | null
    }
  }
  class PgPull {
    epoch: number
    pg?: PgId.$Properties | null
    oid?: ObjectId.$Properties | null
    need?: Eversion.$Properties | null
    offset: number
    omapAfter?: string | null
    omapDone: boolean
    old: boolean
    constructor(properties?: PgPull.$Properties)
    static encode(message: PgPull.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgPull
  }
  namespace PgPull {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      oid?: ObjectId.$Properties | null
      need?: Eversion.$Properties | null
      offset?: number | null
      omapAfter?: string | null
      omapDone?: boolean | null
      old?: boolean | null
    }
  }
  class PgPush {
    epoch: number
    pg?: PgId.$Properties | null
    oid?: ObjectId.$Properties | null
    version?: Eversion.$Properties | null
    first: boolean
    last: boolean
    offset: number
    size: number
    attrs: KeyValue.$Properties[]
    omapHeader: Uint8Array
    omap: KeyValue.$Properties[]
    omapDone: boolean
    pulled: boolean
    result: number
    removed: boolean
    backfill: boolean
    omapLast?: string | null
    constructor(properties?: PgPush.$Properties)
    static encode(message: PgPush.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgPush
  }
  namespace PgPush {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      oid?: ObjectId.$Properties | null
      version?: Eversion.$Properties | null
      first?: boolean | null
      last?: boolean | null
      offset?: number | null
      size?: number | null
      attrs?: KeyValue.$Properties[] | null
      omapHeader?: Uint8Array | null
      omap?: KeyValue.$Properties[] | null
      omapDone?: boolean | null
      pulled?: boolean | null
      result?: number | null
      removed?: boolean | null
      backfill?: boolean | null
      omapLast?: string | null
    }
  }
  class PgPushReply {
    epoch: number
    pg?: PgId.$Properties | null
    oid?: ObjectId.$Properties | null
    version?: Eversion.$Properties | null
    nextOffset: number
    last: boolean
    result: number
    backfill: boolean
    constructor(properties?: PgPushReply.$Properties)
    static encode(message: PgPushReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgPushReply
  }
  namespace PgPushReply {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      oid?: ObjectId.$Properties | null
      version?: Eversion.$Properties | null
      nextOffset?: number | null
      last?: boolean | null
      result?: number | null
      backfill?: boolean | null
    }
  }
  class PgScan {
    epoch: number
    pg?: PgId.$Properties | null
    after?: ObjectId.$Properties | null
    fromStart: boolean
    until?: ObjectId.$Properties | null
    toEnd: boolean
    max: number
    named: ObjectId.$Properties[]
    constructor(properties?: PgScan.$Properties)
    static encode(message: PgScan.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgScan
  }
  namespace PgScan {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      after?: ObjectId.$Properties | null
      fromStart?: boolean | null
      until?: ObjectId.$Properties | null
      toEnd?: boolean | null
      max?: number | null
      named?: ObjectId.$Properties[] | null
    }
  }
  class ScanItem {
    oid?: ObjectId.$Properties | null
    version?: Eversion.$Properties | null
    constructor(properties?: ScanItem.$Properties)
    static encode(message: ScanItem.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): ScanItem
  }
  namespace ScanItem {
    interface $Properties {
      oid?: ObjectId.$Properties | null
      version?: Eversion.$Properties | null
    }
  }
  class PgScanReply {
    epoch: number
    pg?: PgId.$Properties | null
    items: ScanItem.$Properties[]
    end: boolean
    result: number
    named: boolean
    constructor(properties?: PgScanReply.$Properties)
    static encode(message: PgScanReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgScanReply
  }
  namespace PgScanReply {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      items?: ScanItem.$Properties[] | null
      end?: boolean | null
      result?: number | null
      named?: boolean | null
    }
  }
  class PgBackfillProgress {
    epoch: number
    pg?: PgId.$Properties | null
    lastBackfill?: ObjectId.$Properties | null
    complete: boolean
    objects: number
    bytes: number
    reply: boolean
    backfilledObjects: number
    constructor(properties?: PgBackfillProgress.$Properties)
    static encode(message: PgBackfillProgress.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): PgBackfillProgress
  }
  namespace PgBackfillProgress {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      lastBackfill?: ObjectId.$Properties | null
      complete?: boolean | null
      objects?: number | null
      bytes?: number | null
      reply?: boolean | null
      backfilledObjects?: number | null
    }
  }
  class BackfillReserve {
    epoch: number
    pg?: PgId.$Properties | null
    kind: number
    priority: number
    seq: number
    recovery: boolean
    constructor(properties?: BackfillReserve.$Properties)
    static encode(message: BackfillReserve.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): BackfillReserve
  }
  namespace BackfillReserve {
    interface $Properties {
      epoch?: number | null
      pg?: PgId.$Properties | null
      kind?: number | null
      priority?: number | null
      seq?: number | null
      recovery?: boolean | null
    }
  }
  class OsdPing {
    epoch: number
    stamp: number
    reply: boolean
    upFrom: number
    roomBytes?: number | null
    cleanupBytes?: number | null
    fileSystem: string
    constructor(properties?: OsdPing.$Properties)
    static encode(message: OsdPing.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): OsdPing
  }
  namespace OsdPing {
    interface $Properties {
      epoch?: number | null
      stamp?: number | null
      reply?: boolean | null
      upFrom?: number | null
      roomBytes?: number | null
      cleanupBytes?: number | null
      fileSystem?: string | null
    }
  }
  class CopyGet {
    epoch: number
    tid: number
    pg?: PgId.$Properties | null
    oid?: ObjectId.$Properties | null
    offset: number
    length: number
    after?: string | null
    version: number
    constructor(properties?: CopyGet.$Properties)
    static encode(message: CopyGet.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CopyGet
  }
  namespace CopyGet {
    interface $Properties {
      epoch?: number | null
      tid?: number | null
      pg?: PgId.$Properties | null
      oid?: ObjectId.$Properties | null
      offset?: number | null
      length?: number | null
      after?: string | null
      version?: number | null
    }
  }
  class CopyGetReply {
    epoch: number
    tid: number
    result: number
    retarget: boolean
    userVersion: number
    piece: Uint8Array
    constructor(properties?: CopyGetReply.$Properties)
    static encode(message: CopyGetReply.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CopyGetReply
  }
  namespace CopyGetReply {
    interface $Properties {
      epoch?: number | null
      tid?: number | null
      result?: number | null
      retarget?: boolean | null
      userVersion?: number | null
      piece?: Uint8Array | null
    }
  }
  class CopyPiece {
    size: number
    attrs: KeyValue.$Properties[]
    omapHeader: Uint8Array
    omap: KeyValue.$Properties[]
    end: boolean
    mtimeMs: number
    mtimeNs: number
    constructor(properties?: CopyPiece.$Properties)
    static encode(message: CopyPiece.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): CopyPiece
  }
  namespace CopyPiece {
    interface $Properties {
      size?: number | null
      attrs?: KeyValue.$Properties[] | null
      omapHeader?: Uint8Array | null
      omap?: KeyValue.$Properties[] | null
      end?: boolean | null
      mtimeMs?: number | null
      mtimeNs?: number | null
    }
  }
  class RgwPair {
    name: string
    value: string
    constructor(properties?: RgwPair.$Properties)
    static encode(message: RgwPair.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwPair
  }
  namespace RgwPair {
    interface $Properties {
      name?: string | null
      value?: string | null
    }
  }
  class RgwZone {
    v: number
    compat: number
    name: string
    createdMs: number
    constructor(properties?: RgwZone.$Properties)
    static encode(message: RgwZone.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwZone
  }
  namespace RgwZone {
    interface $Properties {
      v?: number | null
      compat?: number | null
      name?: string | null
      createdMs?: number | null
    }
  }
  class RgwStorageClass {
    v: number
    compat: number
    pool: string
    constructor(properties?: RgwStorageClass.$Properties)
    static encode(message: RgwStorageClass.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwStorageClass
  }
  namespace RgwStorageClass {
    interface $Properties {
      v?: number | null
      compat?: number | null
      pool?: string | null
    }
  }
  class RgwAccessKey {
    accessKey: string
    secretKey: string
    subuser: string
    inactive: boolean
    constructor(properties?: RgwAccessKey.$Properties)
    static encode(message: RgwAccessKey.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwAccessKey
  }
  namespace RgwAccessKey {
    interface $Properties {
      accessKey?: string | null
      secretKey?: string | null
      subuser?: string | null
      inactive?: boolean | null
    }
  }
  class RgwUser {
    v: number
    compat: number
    uid: string
    displayName: string
    email: string
    suspended: boolean
    maxBuckets: number
    admin: boolean
    keys: RgwAccessKey.$Properties[]
    createdMs: number
    policies: RgwPair.$Properties[]
    attached: string[]
    caps: RgwPair.$Properties[]
    subusers: RgwPair.$Properties[]
    uniqueId: string
    path: string
    tags: RgwPair.$Properties[]
    swiftKeys: RgwPair.$Properties[]
    swiftMetadata: RgwSwiftItem.$Properties[]
    constructor(properties?: RgwUser.$Properties)
    static encode(message: RgwUser.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwUser
  }
  namespace RgwUser {
    interface $Properties {
      v?: number | null
      compat?: number | null
      uid?: string | null
      displayName?: string | null
      email?: string | null
      suspended?: boolean | null
      maxBuckets?: number | null
      admin?: boolean | null
      keys?: RgwAccessKey.$Properties[] | null
      createdMs?: number | null
      policies?: RgwPair.$Properties[] | null
      attached?: string[] | null
      caps?: RgwPair.$Properties[] | null
      subusers?: RgwPair.$Properties[] | null
      uniqueId?: string | null
      path?: string | null
      tags?: RgwPair.$Properties[] | null
      swiftKeys?: RgwPair.$Properties[] | null
      swiftMetadata?: RgwSwiftItem.$Properties[] | null
    }
  }
  class RgwSwiftItem {
    name: string
    value: string
    setter: string
    constructor(properties?: RgwSwiftItem.$Properties)
    static encode(message: RgwSwiftItem.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwSwiftItem
  }
  namespace RgwSwiftItem {
    interface $Properties {
      name?: string | null
      value?: string | null
      setter?: string | null
    }
  }
  class RgwRole {
    v: number
    compat: number
    name: string
    path: string
    id: string
    description: string
    createdMs: number
    trust: string
    maxSessionS: number
    policies: RgwPair.$Properties[]
    attached: string[]
    tags: RgwPair.$Properties[]
    constructor(properties?: RgwRole.$Properties)
    static encode(message: RgwRole.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwRole
  }
  namespace RgwRole {
    interface $Properties {
      v?: number | null
      compat?: number | null
      name?: string | null
      path?: string | null
      id?: string | null
      description?: string | null
      createdMs?: number | null
      trust?: string | null
      maxSessionS?: number | null
      policies?: RgwPair.$Properties[] | null
      attached?: string[] | null
      tags?: RgwPair.$Properties[] | null
    }
  }
  class RgwOidcProvider {
    v: number
    compat: number
    url: string
    clientIds: string[]
    thumbprints: string[]
    createdMs: number
    tags: RgwPair.$Properties[]
    constructor(properties?: RgwOidcProvider.$Properties)
    static encode(message: RgwOidcProvider.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwOidcProvider
  }
  namespace RgwOidcProvider {
    interface $Properties {
      v?: number | null
      compat?: number | null
      url?: string | null
      clientIds?: string[] | null
      thumbprints?: string[] | null
      createdMs?: number | null
      tags?: RgwPair.$Properties[] | null
    }
  }
  class RgwSecret {
    v: number
    compat: number
    key: Uint8Array
    constructor(properties?: RgwSecret.$Properties)
    static encode(message: RgwSecret.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwSecret
  }
  namespace RgwSecret {
    interface $Properties {
      v?: number | null
      compat?: number | null
      key?: Uint8Array | null
    }
  }
  class RgwBucket {
    v: number
    compat: number
    name: string
    id: string
    owner: string
    createdMs: number
    shards: number
    pendingBeside: boolean
    region: string
    renamedTo: string
    settings: RgwSetting.$Properties[]
    versioning: string
    versionedMs: number
    closed: boolean
    acl?: RgwAcl.$Properties | null
    swiftMetadata: RgwSwiftItem.$Properties[]
    constructor(properties?: RgwBucket.$Properties)
    static encode(message: RgwBucket.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwBucket
  }
  namespace RgwBucket {
    interface $Properties {
      v?: number | null
      compat?: number | null
      name?: string | null
      id?: string | null
      owner?: string | null
      createdMs?: number | null
      shards?: number | null
      pendingBeside?: boolean | null
      region?: string | null
      renamedTo?: string | null
      settings?: RgwSetting.$Properties[] | null
      versioning?: string | null
      versionedMs?: number | null
      closed?: boolean | null
      acl?: RgwAcl.$Properties | null
      swiftMetadata?: RgwSwiftItem.$Properties[] | null
    }
  }
  class RgwGrant {
    id: string
    group: string
    permission: string
    constructor(properties?: RgwGrant.$Properties)
    static encode(message: RgwGrant.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwGrant
  }
  namespace RgwGrant {
    interface $Properties {
      id?: string | null
      group?: string | null
      permission?: string | null
    }
  }
  class RgwAcl {
    grants: RgwGrant.$Properties[]
    constructor(properties?: RgwAcl.$Properties)
    static encode(message: RgwAcl.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwAcl
  }
  namespace RgwAcl {
    interface $Properties {
      grants?: RgwGrant.$Properties[] | null
    }
  }
  class RgwSetting {
    name: string
    document: Uint8Array
    constructor(properties?: RgwSetting.$Properties)
    static encode(message: RgwSetting.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwSetting
  }
  namespace RgwSetting {
    interface $Properties {
      name?: string | null
      document?: Uint8Array | null
    }
  }
  class RgwUserBuckets {
    v: number
    compat: number
    count: number
    constructor(properties?: RgwUserBuckets.$Properties)
    static encode(message: RgwUserBuckets.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwUserBuckets
  }
  namespace RgwUserBuckets {
    interface $Properties {
      v?: number | null
      compat?: number | null
      count?: number | null
    }
  }
  class RgwUserBucket {
    v: number
    compat: number
    id: string
    createdMs: number
    constructor(properties?: RgwUserBucket.$Properties)
    static encode(message: RgwUserBucket.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwUserBucket
  }
  namespace RgwUserBucket {
    interface $Properties {
      v?: number | null
      compat?: number | null
      id?: string | null
      createdMs?: number | null
    }
  }
  class RgwChecksum {
    algorithm: string
    type: string
    value: string
    constructor(properties?: RgwChecksum.$Properties)
    static encode(message: RgwChecksum.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwChecksum
  }
  namespace RgwChecksum {
    interface $Properties {
      algorithm?: string | null
      type?: string | null
      value?: string | null
    }
  }
  class RgwDirEntry {
    v: number
    compat: number
    size: number
    etag: string
    mtimeMs: number
    owner: string
    checksumAlgorithm: string
    checksumType: string
    storageClass: string
    restoredUntilMs: number
    versionId: string
    marker: boolean
    more: boolean
    constructor(properties?: RgwDirEntry.$Properties)
    static encode(message: RgwDirEntry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwDirEntry
  }
  namespace RgwDirEntry {
    interface $Properties {
      v?: number | null
      compat?: number | null
      size?: number | null
      etag?: string | null
      mtimeMs?: number | null
      owner?: string | null
      checksumAlgorithm?: string | null
      checksumType?: string | null
      storageClass?: string | null
      restoredUntilMs?: number | null
      versionId?: string | null
      marker?: boolean | null
      more?: boolean | null
    }
  }
  class RgwVersion {
    v: number
    compat: number
    id: string
    isNull: boolean
    marker: boolean
    first: boolean
    uploadId: string
    entry?: RgwDirEntry.$Properties | null
    lock?: RgwLock.$Properties | null
    constructor(properties?: RgwVersion.$Properties)
    static encode(message: RgwVersion.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwVersion
  }
  namespace RgwVersion {
    interface $Properties {
      v?: number | null
      compat?: number | null
      id?: string | null
      isNull?: boolean | null
      marker?: boolean | null
      first?: boolean | null
      uploadId?: string | null
      entry?: RgwDirEntry.$Properties | null
      lock?: RgwLock.$Properties | null
    }
  }
  class RgwLock {
    mode: string
    retainUntilMs: number
    legalHold: boolean
    constructor(properties?: RgwLock.$Properties)
    static encode(message: RgwLock.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwLock
  }
  namespace RgwLock {
    interface $Properties {
      mode?: string | null
      retainUntilMs?: number | null
      legalHold?: boolean | null
    }
  }
  class RgwPending {
    v: number
    compat: number
    op: string
    startedMs: number
    constructor(properties?: RgwPending.$Properties)
    static encode(message: RgwPending.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwPending
  }
  namespace RgwPending {
    interface $Properties {
      v?: number | null
      compat?: number | null
      op?: string | null
      startedMs?: number | null
    }
  }
  class RgwPiece {
    number: number
    size: number
    tag: string
    stripeSize: number
    checksum: string
    etag: string
    pool: string
    constructor(properties?: RgwPiece.$Properties)
    static encode(message: RgwPiece.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwPiece
  }
  namespace RgwPiece {
    interface $Properties {
      number?: number | null
      size?: number | null
      tag?: string | null
      stripeSize?: number | null
      checksum?: string | null
      etag?: string | null
      pool?: string | null
    }
  }
  class RgwManifest {
    v: number
    compat: number
    pieces: RgwPiece.$Properties[]
    constructor(properties?: RgwManifest.$Properties)
    static encode(message: RgwManifest.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwManifest
  }
  namespace RgwManifest {
    interface $Properties {
      v?: number | null
      compat?: number | null
      pieces?: RgwPiece.$Properties[] | null
    }
  }
  class RgwMetadata {
    contentType: string
    cacheControl: string
    contentDisposition: string
    contentEncoding: string
    contentLanguage: string
    expires: string
    user: RgwPair.$Properties[]
    tags: RgwPair.$Properties[]
    redirect: string
    large?: RgwLargeObject.$Properties | null
    constructor(properties?: RgwMetadata.$Properties)
    static encode(message: RgwMetadata.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwMetadata
  }
  namespace RgwMetadata {
    interface $Properties {
      contentType?: string | null
      cacheControl?: string | null
      contentDisposition?: string | null
      contentEncoding?: string | null
      contentLanguage?: string | null
      expires?: string | null
      user?: RgwPair.$Properties[] | null
      tags?: RgwPair.$Properties[] | null
      redirect?: string | null
      large?: RgwLargeObject.$Properties | null
    }
  }
  class RgwLargeObject {
    prefix: string
    size: number
    etag: string
    constructor(properties?: RgwLargeObject.$Properties)
    static encode(message: RgwLargeObject.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwLargeObject
  }
  namespace RgwLargeObject {
    interface $Properties {
      prefix?: string | null
      size?: number | null
      etag?: string | null
    }
  }
  class RgwCrypt {
    mode: string
    keyId: string
    master: string
    sealed: Uint8Array
    context: string
    bucketKey: boolean
    vault: boolean
    keyMd5: string
    constructor(properties?: RgwCrypt.$Properties)
    static encode(message: RgwCrypt.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwCrypt
  }
  namespace RgwCrypt {
    interface $Properties {
      mode?: string | null
      keyId?: string | null
      master?: string | null
      sealed?: Uint8Array | null
      context?: string | null
      bucketKey?: boolean | null
      vault?: boolean | null
      keyMd5?: string | null
    }
  }
  class RgwHead {
    v: number
    compat: number
    tag: string
    size: number
    etag: string
    mtimeMs: number
    owner: string
    metadata?: RgwMetadata.$Properties | null
    checksum?: RgwChecksum.$Properties | null
    headSize: number
    stripeSize: number
    parts: number
    uploadId: string
    manifestSize: number
    storageClass: string
    tail?: RgwPiece.$Properties | null
    restoredUntilMs: number
    acl?: RgwAcl.$Properties | null
    crypt?: RgwCrypt.$Properties | null
    constructor(properties?: RgwHead.$Properties)
    static encode(message: RgwHead.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwHead
  }
  namespace RgwHead {
    interface $Properties {
      v?: number | null
      compat?: number | null
      tag?: string | null
      size?: number | null
      etag?: string | null
      mtimeMs?: number | null
      owner?: string | null
      metadata?: RgwMetadata.$Properties | null
      checksum?: RgwChecksum.$Properties | null
      headSize?: number | null
      stripeSize?: number | null
      parts?: number | null
      uploadId?: string | null
      manifestSize?: number | null
      storageClass?: string | null
      tail?: RgwPiece.$Properties | null
      restoredUntilMs?: number | null
      acl?: RgwAcl.$Properties | null
      crypt?: RgwCrypt.$Properties | null
    }
  }
  class RgwUpload {
    v: number
    compat: number
    uploadId: string
    owner: string
    startedMs: number
    metadata?: RgwMetadata.$Properties | null
    checksumAlgorithm: string
    checksumType: string
    storageClass: string
    pool: string
    initiator: string
    policyHeaders: RgwPair.$Properties[]
    lock?: RgwLock.$Properties | null
    acl?: RgwAcl.$Properties | null
    crypt?: RgwCrypt.$Properties | null
    constructor(properties?: RgwUpload.$Properties)
    static encode(message: RgwUpload.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwUpload
  }
  namespace RgwUpload {
    interface $Properties {
      v?: number | null
      compat?: number | null
      uploadId?: string | null
      owner?: string | null
      startedMs?: number | null
      metadata?: RgwMetadata.$Properties | null
      checksumAlgorithm?: string | null
      checksumType?: string | null
      storageClass?: string | null
      pool?: string | null
      initiator?: string | null
      policyHeaders?: RgwPair.$Properties[] | null
      lock?: RgwLock.$Properties | null
      acl?: RgwAcl.$Properties | null
      crypt?: RgwCrypt.$Properties | null
    }
  }
  class RgwPart {
    v: number
    compat: number
    number: number
    size: number
    etag: string
    mtimeMs: number
    tag: string
    stripeSize: number
    checksum?: RgwChecksum.$Properties | null
    pool: string
    constructor(properties?: RgwPart.$Properties)
    static encode(message: RgwPart.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwPart
  }
  namespace RgwPart {
    interface $Properties {
      v?: number | null
      compat?: number | null
      number?: number | null
      size?: number | null
      etag?: string | null
      mtimeMs?: number | null
      tag?: string | null
      stripeSize?: number | null
      checksum?: RgwChecksum.$Properties | null
      pool?: string | null
    }
  }
  class RgwGcEntry {
    v: number
    compat: number
    bucketId: string
    key: string
    headTag: string
    uploadId: string
    pieces: RgwPiece.$Properties[]
    garbage: boolean
    version: boolean
    constructor(properties?: RgwGcEntry.$Properties)
    static encode(message: RgwGcEntry.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwGcEntry
  }
  namespace RgwGcEntry {
    interface $Properties {
      v?: number | null
      compat?: number | null
      bucketId?: string | null
      key?: string | null
      headTag?: string | null
      uploadId?: string | null
      pieces?: RgwPiece.$Properties[] | null
      garbage?: boolean | null
      version?: boolean | null
    }
  }
  class RgwTopic {
    v: number
    compat: number
    name: string
    owner: string
    createdMs: number
    attributes: RgwPair.$Properties[]
    ownerId: string
    constructor(properties?: RgwTopic.$Properties)
    static encode(message: RgwTopic.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwTopic
  }
  namespace RgwTopic {
    interface $Properties {
      v?: number | null
      compat?: number | null
      name?: string | null
      owner?: string | null
      createdMs?: number | null
      attributes?: RgwPair.$Properties[] | null
      ownerId?: string | null
    }
  }
  class RgwEvent {
    v: number
    compat: number
    group: string
    sequencer: string
    queuedMs: number
    body: string
    recipient: string
    constructor(properties?: RgwEvent.$Properties)
    static encode(message: RgwEvent.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): RgwEvent
  }
  namespace RgwEvent {
    interface $Properties {
      v?: number | null
      compat?: number | null
      group?: string | null
      sequencer?: string | null
      queuedMs?: number | null
      body?: string | null
      recipient?: string | null
    }
  }
  class StateHead {
    takenMs: number
    clockOffsetMs: number
    layout: string
    keyrings: { [k: string]: string }
    constructor(properties?: StateHead.$Properties)
    static encode(message: StateHead.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StateHead
  }
  namespace StateHead {
    interface $Properties {
      takenMs?: number | null
      clockOffsetMs?: number | null
      layout?: string | null
      keyrings?: { [k: string]: string } | null
    }
  }
  class StatePair {
    key: Uint8Array
    value: Uint8Array
    constructor(properties?: StatePair.$Properties)
    static encode(message: StatePair.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StatePair
  }
  namespace StatePair {
    interface $Properties {
      key?: Uint8Array | null
      value?: Uint8Array | null
    }
  }
  class StateRecord {
    head?: StateHead.$Properties | null
    daemon: string
    pairs: StatePair.$Properties[]
    meta: KeyValue.$Properties[]
    collection: string
    object?: ObjectId.$Properties | null
    size: number
    attrs: KeyValue.$Properties[]
    omapHeader?: Uint8Array | null
    omap: KeyValue.$Properties[]
    offset: number
    data: Uint8Array
    end: boolean
    constructor(properties?: StateRecord.$Properties)
    static encode(message: StateRecord.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StateRecord
  }
  namespace StateRecord {
    interface $Properties {
      head?: StateHead.$Properties | null
      daemon?: string | null
      pairs?: StatePair.$Properties[] | null
      meta?: KeyValue.$Properties[] | null
      collection?: string | null
      object?: ObjectId.$Properties | null
      size?: number | null
      attrs?: KeyValue.$Properties[] | null
      omapHeader?: Uint8Array | null
      omap?: KeyValue.$Properties[] | null
      offset?: number | null
      data?: Uint8Array | null
      end?: boolean | null
    }
  }
  class StoreSuperblock {
    version: number
    compat: number
    uuid: Uint8Array
    blockBytes: number
    sizeBytes: number
    logBytes: number
    logStart: number
    constructor(properties?: StoreSuperblock.$Properties)
    static encode(message: StoreSuperblock.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreSuperblock
  }
  namespace StoreSuperblock {
    interface $Properties {
      version?: number | null
      compat?: number | null
      uuid?: Uint8Array | null
      blockBytes?: number | null
      sizeBytes?: number | null
      logBytes?: number | null
      logStart?: number | null
    }
  }
  class StoreStats {
    nextId: number
    objects: number
    blocks: number
    constructor(properties?: StoreStats.$Properties)
    static encode(message: StoreStats.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreStats
  }
  namespace StoreStats {
    interface $Properties {
      nextId?: number | null
      objects?: number | null
      blocks?: number | null
    }
  }
  class StoreCheckpoint {
    seq: number
    ranges: Uint8Array[]
    whole: number
    oldLogDone: boolean
    constructor(properties?: StoreCheckpoint.$Properties)
    static encode(message: StoreCheckpoint.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreCheckpoint
  }
  namespace StoreCheckpoint {
    interface $Properties {
      seq?: number | null
      ranges?: Uint8Array[] | null
      whole?: number | null
      oldLogDone?: boolean | null
    }
  }
  class StoreRecord {
    cid: string
    oid?: ObjectId.$Properties | null
    travelled: Uint8Array
    changes: StoreChange.$Properties[]
    spans: StoreSpan.$Properties[]
    spilled?: StoreSpan.$Properties | null
    constructor(properties?: StoreRecord.$Properties)
    static encode(message: StoreRecord.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreRecord
  }
  namespace StoreRecord {
    interface $Properties {
      cid?: string | null
      oid?: ObjectId.$Properties | null
      travelled?: Uint8Array | null
      changes?: StoreChange.$Properties[] | null
      spans?: StoreSpan.$Properties[] | null
      spilled?: StoreSpan.$Properties | null
    }
  }
  class StoreTravelled {
    changes: StoreChange.$Properties[]
    constructor(properties?: StoreTravelled.$Properties)
    static encode(message: StoreTravelled.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreTravelled
  }
  namespace StoreTravelled {
    interface $Properties {
      changes?: StoreChange.$Properties[] | null
    }
  }
  class StoreSpan {
    op: number
    first: number
    end: number
    sums: number[]
    runs: number[]
    damaged: number[]
    constructor(properties?: StoreSpan.$Properties)
    static encode(message: StoreSpan.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreSpan
  }
  namespace StoreSpan {
    interface $Properties {
      op?: number | null
      first?: number | null
      end?: number | null
      sums?: number[] | null
      runs?: number[] | null
      damaged?: number[] | null
    }
  }
  class StoreCollection {
    version: number
    compat: number
    id: number
    parts: StorePart.$Properties[]
    constructor(properties?: StoreCollection.$Properties)
    static encode(message: StoreCollection.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreCollection
  }
  namespace StoreCollection {
    interface $Properties {
      version?: number | null
      compat?: number | null
      id?: number | null
      parts?: StorePart.$Properties[] | null
    }
  }
  class StorePart {
    from: number
    id: number
    constructor(properties?: StorePart.$Properties)
    static encode(message: StorePart.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StorePart
  }
  namespace StorePart {
    interface $Properties {
      from?: number | null
      id?: number | null
    }
  }
  class StoreAttr {
    name: string
    value: Uint8Array
    constructor(properties?: StoreAttr.$Properties)
    static encode(message: StoreAttr.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreAttr
  }
  namespace StoreAttr {
    interface $Properties {
      name?: string | null
      value?: Uint8Array | null
    }
  }
  class StoreExtents {
    runs: number[]
    checksums: number[]
    constructor(properties?: StoreExtents.$Properties)
    static encode(message: StoreExtents.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreExtents
  }
  namespace StoreExtents {
    interface $Properties {
      runs?: number[] | null
      checksums?: number[] | null
    }
  }
  class StoreOnode {
    version: number
    compat: number
    id: number
    size: number
    attrs: StoreAttr.$Properties[]
    omapId: number
    omapHeader?: Uint8Array | null
    shareGroup: number
    shards: number
    extents?: StoreExtents.$Properties | null
    blocks: number
    omapLayers: StoreOmapLayer.$Properties[]
    constructor(properties?: StoreOnode.$Properties)
    static encode(message: StoreOnode.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreOnode
  }
  namespace StoreOnode {
    interface $Properties {
      version?: number | null
      compat?: number | null
      id?: number | null
      size?: number | null
      attrs?: StoreAttr.$Properties[] | null
      omapId?: number | null
      omapHeader?: Uint8Array | null
      shareGroup?: number | null
      shards?: number | null
      extents?: StoreExtents.$Properties | null
      blocks?: number | null
      omapLayers?: StoreOmapLayer.$Properties[] | null
    }
  }
  class StoreOmapLayer {
    id: number
    ranges: Uint8Array[]
    constructor(properties?: StoreOmapLayer.$Properties)
    static encode(message: StoreOmapLayer.$Properties): Uint8Array
    /** @throws RangeError for what is no such message. */
    static decode(bytes: Uint8Array): StoreOmapLayer
  }
  namespace StoreOmapLayer {
    interface $Properties {
      id?: number | null
      ranges?: Uint8Array[] | null
    }
  }
}
