// Starts an OSD on its data directory: opens the store, loads the PGs, listens, and begins to follow the monitors.

import { type EntityName, type Logger, type Options, SepiolaError } from '../../base/mod.ts'
import type { Endpoint, Env } from '../../env/mod.ts'
import { createMessenger, MonClient, randomNonce } from '../../msg/mod.ts'
import { type MemoryDisk, MemoryStore, type ObjectStore, openBlockStore } from '../../store/mod.ts'
import { cephDoor } from '../ceph/door.ts'
import { OsdDaemon } from './daemon.ts'
import { initializeStore, readIdentity } from './data-dir.ts'
import type { OsdIdentity } from './types.ts'

export interface StartOsdOptions {
  readonly env: Env
  readonly id: number
  readonly dataDir: string
  /** 'memory' forgets everything when it stops. */
  readonly store: 'block' | 'memory'
  /** The disk of a memory store, for whoever keeps it from one life to the next. */
  readonly memory?: { readonly disk: MemoryDisk; readonly commitDelayMs: number | (() => number) }
  readonly monHosts: readonly Endpoint[]
  readonly secret: Uint8Array
  readonly host: string
  readonly port?: number
  readonly crushLocation: Readonly<Record<string, string>>
  readonly options: Options
  readonly log: Logger
  /** It cannot go on (a failed store, a broken invariant): the process must end. */
  readonly onFatal?: (error: Error) => void
}

export interface Osd {
  readonly id: number
  readonly addr: Endpoint & { readonly nonce: number }
  /** 'preboot', 'booting', 'active', 'stopping', 'stopped'. */
  readonly state: string
  /** For tests and inspection. */
  readonly daemon: OsdDaemon
  readonly store: ObjectStore
  readonly monClient: Pick<MonClient, 'monHosts'>
  dump(): ReturnType<OsdDaemon['dump']>
  /** Its key has been replaced (Ceph's rotate-key): from now on the monitors are shown this one. */
  useSecret(secret: Uint8Array): void
  /** Tells the monitors, finishes what is queued, closes the store. */
  stop(): Promise<void>
}

/** Resolves once it listens; it boots into the cluster behind that. @throws SepiolaError EIO, EINVAL (data), EBUSY (port, data in use). */
export async function startOsd(options: StartOsdOptions): Promise<Osd> {
  const { env, id, dataDir, log } = options
  const identity = await readIdentity(env, dataDir, id)
  let running: OsdDaemon | undefined
  const store = await openStore(options, identity, (error) => running?.fatal(error))
  const name = `osd.${id}` as EntityName
  const nonce = randomNonce(env)
  let fatal = false
  const daemon = new OsdDaemon({
    env,
    store,
    identity,
    options: options.options,
    log,
    crushLocation: options.crushLocation,
    objectStore: options.store,
    onFatal: (error) => {
      fatal = true
      options.onFatal?.(error)
    },
  })
  running = daemon
  const mon = new MonClient({
    env,
    monHosts: options.monHosts,
    name,
    secret: options.secret,
    options: options.options,
    log,
    nonce,
    services: ['osd'],
    onOsdMaps: (maps) => daemon.onOsdMaps(maps),
    onConfig: (update) => daemon.onConfig(update.values),
    onMessage: (message) => daemon.scrubs.onMonitor(message),
  })
  const messenger = createMessenger({
    env,
    self: name,
    nonce,
    auth: { client: mon, server: mon },
    dispatcher: daemon,
    options: options.options,
    log,
    dataStays: true,
    other: cephDoor(options, { id, nonce }, mon, daemon.cephClients.serve),
  })
  try {
    await daemon.load()
    const addr = await messenger.listen({ host: options.host, port: options.port ?? 0 })
    // Without a monitor yet it hunts on: the OSD boots when there is one.
    mon.start().catch((error) => {
      if (daemon.isRunning) daemon.fatal(error)
    })
    daemon.start(messenger, mon, addr)
    log.info({ osd: id, addr: `${addr.host}:${addr.port}` }, 'listening')
    return {
      id,
      addr,
      daemon,
      monClient: mon,
      store,
      get state() {
        return daemon.state
      },
      dump: () => daemon.dump(),
      useSecret: (secret) => mon.useSecret(secret),
      async stop(): Promise<void> {
        await daemon.stop()
        await messenger.close()
        await mon.stop()
        if (!fatal) await store.close()
        await daemon.tracer.close()
      },
    }
  } catch (error) {
    daemon.halt()
    await messenger.close()
    await mon.stop()
    await store.close().catch(() => {})
    throw error
  }
}

async function openStore(start: StartOsdOptions, identity: OsdIdentity, onFailure: (error: Error) => void): Promise<ObjectStore> {
  const { env, dataDir, options, log, memory } = start
  if (start.store === 'memory') {
    const store = new MemoryStore({ env, totalBytes: options.get('memstore_device_bytes'), failStop: true, ...memory })
    if ((await store.getMeta('osd_fsid')) === undefined) await initializeStore(store, identity)
    return store
  }
  const store = await openBlockStore(env, dataDir, { log, options, onFailure, failStop: true })
  const [whoami, uuid] = [await store.getMeta('whoami'), await store.getMeta('osd_fsid')]
  if (whoami !== String(identity.id) || uuid !== identity.uuid) {
    await store.close()
    throw new SepiolaError('EIO', `the store in ${dataDir} is not that of osd.${identity.id}`)
  }
  return store
}
