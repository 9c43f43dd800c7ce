// An OSD's way into the cluster and out of it, as the map has it.
//
//   preboot --the newest map is here--> booting --the map has this life of it as up--> active
//      ^------------------the map has it as down-----------------------------------------|
//   active --stop()--> stopping --the map has it as down, or nobody says so in time--> stopped
import type { MessageBody } from '../../../proto/mod.ts'
import { type Logger, utf8, versionMetadata } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { Addr } from '../../msg/types.ts'
import type { DiskSpace } from '../disk/disk-space.ts'
import type { MonLink } from './mon-link.ts'

/** So often the monitors are told again: they may have had a reason to ignore it (noup, an election). */
const RESEND_TICKS = 5
const MARK_DOWN_WAIT_MS = 1000

export interface BootHost {
  readonly env: Env
  readonly log: Logger
  readonly whoami: number
  readonly map: OSDMap
  readonly epoch: number
  readonly disk: DiskSpace
  readonly identity: { readonly fsid: string; readonly uuid: string }
  readonly objectStore: string
  readonly crushLocation: Readonly<Record<string, string>>
  /** The cluster counts on this OSD from now on. */
  onUp(): void
}

export class Boot {
  state: 'preboot' | 'booting' | 'active' | 'stopping' | 'stopped' = 'preboot'
  readonly #host: BootHost
  #mon: MonLink | undefined
  #addr: Addr | undefined
  #ticks = 0
  #onDown: (() => void) | undefined

  constructor(host: BootHost) {
    this.#host = host
  }
  start(mon: MonLink, addr: Addr): void {
    this.#mon = mon
    this.#addr = addr
  }

  /** Up in this life, as the map has it. */
  get isListed(): boolean {
    const { map, whoami } = this.#host
    const known = map.osd(whoami)?.addr
    const addr = this.#addr as Addr
    return map.isUp(whoami) && known?.nonce === addr.nonce && known.port === addr.port
  }

  /** There is a new map, or time has passed. */
  check(): void {
    const { log, whoami: osd, epoch } = this.#host
    const listed = this.isListed
    if (this.state === 'stopping') {
      if (!listed) this.#onDown?.()
      return
    }
    if (listed && this.state !== 'active') {
      this.state = 'active'
      this.#mon?.forget('boot')
      log.info({ osd, epoch }, 'up')
      this.#host.onUp()
    } else if (!listed && this.state === 'active') {
      log.warn({ osd, epoch }, 'the monitors believe that this OSD is down: booting again')
      this.state = 'preboot'
    }
    if (!listed && this.state === 'preboot') this.#boot()
  }
  /** Each second. */
  tick(): void {
    if (this.state === 'preboot') this.check()
    else if (this.state === 'booting' && ++this.#ticks % RESEND_TICKS === 0) this.#send()
  }

  /** Boots once the newest map is here. */
  #boot(): void {
    this.state = 'booting'
    this.#mon?.getVersion('osdmap').then(
      ({ version }) => {
        if (this.state !== 'booting') return
        if (version > this.#host.epoch)
          this.state = 'preboot' // the map that comes brings us back here
        else this.#send()
      },
      () => {
        if (this.state === 'booting') this.state = 'preboot'
      },
    )
  }
  #send(): void {
    this.#mon?.send('OsdBoot', bootMessage(this.#host, this.#addr as Addr), { keep: 'boot' })
  }

  /** Tells the monitors that this OSD stops. Resolves once the map says so, or nobody has in time. */
  leave(): Promise<void> {
    const { env, whoami: osd, epoch } = this.#host
    const down = new Promise<void>((resolve) => {
      this.#onDown = resolve
      env.timers.after(MARK_DOWN_WAIT_MS, resolve)
    })
    const { host, port, nonce } = this.#addr as Addr
    this.#mon?.send('OsdMarkMeDown', { osd, epoch, addr: `${host}:${port}/${nonce}` })
    return down
  }
}

function bootMessage(host: BootHost, addr: Addr): Partial<MessageBody<'OsdBoot'>> {
  const { crushLocation, epoch, identity, whoami: osd } = host
  return {
    osd,
    uuid: identity.uuid,
    fsid: identity.fsid,
    epoch,
    addr,
    hbAddr: addr,
    crushLocation: Object.entries(crushLocation).map(([key, value]) => ({ key, value: utf8(value) })),
    crushWeight: 0, // by size
    deviceClass: 'ssd',
    totalBytes: host.disk.space?.totalBytes ?? 0,
    bootEpoch: epoch,
    metadata: metadataOf(host),
  }
}

/** Ceph's names. What the Env does not know of its machine is left out. */
function metadataOf(host: BootHost): Record<string, string> {
  const { machine } = host.env
  return {
    ...machine,
    ...versionMetadata,
    osd_objectstore: host.objectStore === 'memory' ? 'memstore' : 'bluestore',
    bluestore_bdev_size: String(host.disk.space?.totalBytes ?? 0),
  }
}
