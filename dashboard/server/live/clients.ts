// Lists a cluster's clients by querying each monitor, metadata server and image. A source that times out is reported and does not block the
// others.

import { ask } from '../../../src/base/commands/ask.ts'
import { forEachLimit, fromUtf8 } from '../../../src/base/mod.ts'
import { tellMds } from '../../../src/cephfs/mod.ts'
import { absent, type Rados } from '../../../src/librados/mod.ts'
import { RBD, usersOfImage } from '../../../src/rbd/mod.ts'
import {
  type Clients,
  type FileLock,
  type FileSession,
  type Gateway,
  IMAGES_MAX,
  type ImageUser,
  type Listing,
  type MonitorSession,
  ROWS_MAX,
} from '../../contract/clients.ts'
import type { Picture } from '../../contract/live.ts'
import { answerWithin } from '../timeouts.ts'
import { monitorsOf } from './monitors.ts'

const TIMEOUT_MS = 3000
const IMAGES_AT_A_TIME = 8

async function listing<Row>(
  sources: readonly string[],
  rowsOf: (source: string, signal: AbortSignal) => Promise<Row[]>,
): Promise<Listing<Row>> {
  const problems: string[] = []
  const answers = sources.map((source) =>
    answerWithin(TIMEOUT_MS, `no response within ${TIMEOUT_MS / 1000} s`, undefined, (signal) => rowsOf(source, signal)).catch(
      (error: Error) => {
        problems.push(`${source}: ${error.message}`)
        return []
      },
    ),
  )
  const rows = (await Promise.all(answers)).flat()
  return { rows: rows.slice(0, ROWS_MAX), isCut: rows.length > ROWS_MAX, problems: problems.sort() }
}

const idOf = (daemon: string): string => daemon.slice(daemon.indexOf('.') + 1)
const nonceOf = (addr: string): string | undefined => addr.split('/')[1]

async function monitorSessions(rados: Rados, monitor: string, signal: AbortSignal): Promise<MonitorSession[]> {
  const { json } = await rados.tellMon(idOf(monitor), { prefix: 'sessions' }, { signal })
  return (json as { entity_name: string; addr: string; subscriptions: string[] }[])
    .filter(({ subscriptions }) => subscriptions.length > 0)
    .map(({ entity_name, ...rest }) => ({ ...rest, entity: entity_name, monitor, isDashboard: nonceOf(rest.addr) === nonceOf(rados.addr) }))
    .sort((a, b) => a.entity.localeCompare(b.entity, 'en', { numeric: true }))
}

async function askMds<Row>(rados: Rados, mds: string, prefix: string, signal: AbortSignal): Promise<Row[]> {
  const { code, text, data } = await tellMds(rados, idOf(mds), { prefix }, signal)
  if (code < 0) throw new Error(text)
  return JSON.parse(fromUtf8(data))
}
async function fileSessions(rados: Rados, mds: string, signal: AbortSignal): Promise<FileSession[]> {
  const sessions = await askMds<{ id: number; entity: string; inst: string; state: string; num_caps: number }>(
    rados,
    mds,
    'session ls',
    signal,
  )
  return sessions.map(({ id, entity, inst, state, num_caps }) => ({ id, entity, addr: inst, mds, state, caps: num_caps }))
}

/** @param budget the number of images that may still be queried. It becomes negative if images were skipped. */
async function imageUsers(rados: Rados, pool: string, budget: { images: number }, signal: AbortSignal): Promise<ImageUser[]> {
  const users: ImageUser[] = []
  for (const namespace of ['', ...(await RBD.namespace.list(await rados.openPool(pool), signal))]) {
    const io = await rados.openPool(pool, { namespace })
    const images = (await RBD.list(io, signal)).filter(() => --budget.images >= 0)
    await forEachLimit(images, IMAGES_AT_A_TIME, async ({ id, name }) => {
      const found = await absent(usersOfImage(io, id, { signal }))
      if (!found) return
      const image = [pool, namespace, name].filter(Boolean).join('/')
      const role = found.lock.type === 'shared' ? 'shared' : 'exclusive'
      for (const { client, addr } of found.lock.lockers) users.push({ image, entity: client, addr, role })
      for (const { client, addr } of found.watchers) users.push({ image, entity: client, addr, role: 'watcher' })
    })
  }
  return users.sort((a, b) => a.image.localeCompare(b.image))
}

async function gateways(rados: Rados): Promise<Gateway[]> {
  const { services } = await ask(monitorsOf(rados), { prefix: 'service dump' })
  return Object.entries(services).flatMap(([service, { daemons }]) =>
    Object.entries(daemons).flatMap(([key, daemon]) => {
      if (typeof daemon === 'string') return []
      const { id = key, 'frontend_config#0': config = '' } = daemon.metadata
      return {
        entity: `${service}.${id}`,
        addr: daemon.addr,
        endpoint: config.replace(/^\w+=/, ''),
        sinceMs: Date.parse(daemon.start_stamp),
      }
    }),
  )
}

export async function surveyClients(rados: Rados, { quorum, daemons, pools }: Picture): Promise<Clients> {
  const serving = daemons.filter(({ rankState }) => rankState).map(({ name }) => name)
  const imagePools = pools
    .filter(({ erasure, applications }) => !erasure && (applications.length === 0 || applications.includes('rbd')))
    .map(({ name }) => name)
  const budget = { images: IMAGES_MAX }
  const asked = {
    monitors: listing(quorum.members, (monitor, signal) => monitorSessions(rados, monitor, signal)),
    sessions: listing(serving, (mds, signal) => fileSessions(rados, mds, signal)),
    locks: listing(serving, (mds, signal) => askMds<FileLock>(rados, mds, 'dump locks', signal)),
    gateways: listing(['mon'], () => gateways(rados)),
  }
  const images = await listing(imagePools, (pool, signal) => imageUsers(rados, pool, budget, signal))
  return {
    monitorSessions: await asked.monitors,
    fileSessions: await asked.sessions,
    fileLocks: await asked.locks,
    imageUsers: { ...images, isCut: images.isCut || budget.images < 0 },
    gateways: await asked.gateways,
    blocklist: await listing(['mon'], async () => [...rados.osdMap.blocklist].map(([addr, untilMs]) => ({ addr, untilMs }))),
  }
}
