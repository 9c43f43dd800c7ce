// OSD startup: opens the store in the data directory, loads the PGs, listens for connections and connects to the monitors.

import { blame, causedBy, OWN_DATA } from '../../base/causes.ts'
import { checkOptions, type EntityName, isExpected, logFailure, SepiolaError } from '../../base/mod.ts'
import { createMessenger, MonClient, randomNonce } from '../../msg/mod.ts'
import {
  type BlockStoreOptions,
  isResolvedByReopening,
  MemoryStore,
  type ObjectStore,
  openBlockStore,
  StoreRepairs,
} from '../../store/mod.ts'
import { createCephListener } from '../ceph/listener.ts'
import { OsdDaemon } from './daemon.ts'
import { initializeStore, readIdentity } from './data-dir.ts'
import { MonitorRecovery } from './monitor-recovery.ts'
import { startRestarting } from './restarts.ts'
import type { Osd, StartOsdOptions } from './start-options.ts'
import type { OsdIdentity } from './types.ts'

export type { Osd, StartOsdOptions }

/**
 * Starts an OSD. Resolves once the OSD is listening. The OSD then boots into the cluster in the background.
 * @throws SepiolaError EIO or EINVAL if the data directory is invalid, EBUSY if the port or the data directory is in use.
 */
export async function startOsd(options: StartOsdOptions): Promise<Osd> {
  checkOptions(options, {
    env: 'object',
    id: 'number',
    dataDir: 'string',
    disk: 'string',
    store: 'string',
    memory: 'object',
    cacheBytes: 'number',
    cachedObjectsPerPg: 'number',
    leftLoans: 'array',
    monHosts: 'array',
    secret: 'object',
    host: 'string',
    port: 'number',
    crushLocation: 'object',
    options: 'object',
    log: 'object',
    onFatal: 'function',
  })
  return options.store === 'block' ? startRestarting(options, startOnce) : startOnce(options)
}

async function startOnce(options: StartOsdOptions): Promise<Osd> {
  const { env, id, dataDir, log, leftLoans = [] } = options
  const identity = { ...(await readIdentity(env, dataDir, id).catch(blame(OWN_DATA))), dataDir, disk: options.disk }
  let running: OsdDaemon | undefined
  const repairs = new StoreRepairs(log)
  const onFailure = (error: Error): void => running?.fatal(causedBy(error, OWN_DATA))
  const store = await openStore(options, identity, { onFailure, onRepair: repairs.add }).catch(blame(OWN_DATA))
  const name = `osd.${id}` as EntityName
  const nonce = randomNonce(env)
  let fatal: Error | undefined
  const daemon = new OsdDaemon({
    env,
    store,
    identity,
    options: options.options,
    log,
    crushLocation: options.crushLocation,
    objectStore: options.store,
    cachedObjectsPerPg: options.cachedObjectsPerPg,
    onFatal: (error) => {
      fatal = error
      options.onFatal?.(error)
    },
  })
  running = daemon
  daemon.loans.takeFrom(leftLoans, store)
  const recovery = new MonitorRecovery(daemon, daemon.mapStore)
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
    acceptsRecovery: (state): boolean => recovery.accepts(state, mon),
    onConfig: (update) => daemon.onConfig(update.values),
    onConnected: () => daemon.onMonitor(),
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
    other: createCephListener(options, { id, nonce }, mon, daemon.cephClients.serve),
  })
  try {
    await daemon.load().catch((error: Error) => Promise.reject(isExpected(error, 'EIO') ? causedBy(error, OWN_DATA) : error))
    const addr = await messenger.listen({ host: options.host, port: options.port ?? 0 })
    // The client keeps trying if no monitor is reachable. The OSD boots once it connects.
    mon.start().catch((error) => {
      if (daemon.isRunning) daemon.fatal(error)
    })
    daemon.start(messenger, mon, addr)
    repairs.sendTo((text) => daemon.scrubs.clog('warn', text))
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
        daemon.loans.leaveIn(leftLoans)
        if (!fatal) await store.close()
        else if (isResolvedByReopening(fatal)) await store.close().catch(logFailure(log, 'cannot close the store after a fatal error'))
        await daemon.tracer.close()
      },
    }
  } catch (error) {
    daemon.halt()
    daemon.loans.leaveIn(leftLoans)
    await messenger.close()
    await mon.stop()
    await store.close().catch(logFailure(log, 'cannot close the store after a failed start'))
    throw error
  }
}

async function openStore(start: StartOsdOptions, identity: OsdIdentity, hooks: BlockStoreOptions): Promise<ObjectStore> {
  const { env, dataDir, options, log, memory, cacheBytes } = start
  if (start.store === 'memory') {
    const store = new MemoryStore({ env, totalBytes: options.get('memstore_device_bytes'), failStop: true, ...memory })
    if ((await store.getMeta('osd_fsid')) === undefined) await initializeStore(store, identity)
    return store
  }
  const store = await openBlockStore(env, dataDir, {
    log,
    options,
    ...hooks,
    failStop: true,
    tunables: cacheBytes === undefined ? {} : { cacheBytes },
  })
  const [whoami, uuid] = [await store.getMeta('whoami'), await store.getMeta('osd_fsid')]
  if (whoami !== String(identity.id) || uuid !== identity.uuid) {
    await store.close()
    throw new SepiolaError('EIO', `the object store in ${dataDir} does not belong to osd.${identity.id}`)
  }
  return store
}
