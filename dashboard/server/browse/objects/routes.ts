// The routes of the RADOS object browser. Changes other than uploads run as commands.

import { isInterruption, logFailure, logUnless, processLog } from '../../../../src/base/mod.ts'
import { absent, isCode, type RadosIoCtx } from '../../../../src/librados/mod.ts'
import { RBD } from '../../../../src/rbd/mod.ts'
import { nameFromUrl, OBJECT_UPLOAD_BYTES_MAX, type PoolEntry } from '../../../contract/browse.ts'
import type { ClusterHost } from '../../host.ts'
import { type Call, HttpError, type Routes } from '../../http/route.ts'
import { count, nonEmpty, optional } from '../../parameters.ts'
import { answerWithin, READ_MS, WRITE_MS } from '../../timeouts.ts'
import { download } from '../download.ts'
import { alreadyExists, uploadOf } from '../upload.ts'
import { objectDetails, omapPage } from './details.ts'
import { listObjects } from './listing.ts'

const SHORT_TIMEOUT_MS = 1000
const TIMEOUT_MESSAGE = 'the pool is not responding: a PG is inactive, an OSD is paused or full, or the monitors have no quorum'

const nameOf = (call: Call, parameter: string): string => nameFromUrl(optional(call, parameter))
const oidOf = (call: Call): string => nameFromUrl(nonEmpty(call, 'object'))

/** Also detects images in a pool without an application tag, because a pool snapshot would permanently disable their snapshots. */
async function poolEntry(io: RadosIoCtx): Promise<PoolEntry> {
  const marked = io.applicationList()
  const images =
    marked.length > 0
      ? []
      : await RBD.list(io, AbortSignal.timeout(SHORT_TIMEOUT_MS)).catch(
          (error) => logUnless(error, processLog, `cannot look for images in pool ${io.poolName}`, isInterruption, 'EOPNOTSUPP') ?? [],
        )
  return { name: io.poolName, applications: images.length > 0 ? ['rbd'] : marked, snapshots: io.snapList().map(({ name }) => name) }
}

export function objectRoutes(host: ClusterHost): Routes {
  const inPool = <T>(call: Call, work: (io: RadosIoCtx, signal: AbortSignal) => Promise<T>, ms = READ_MS): Promise<T> =>
    answerWithin(ms, TIMEOUT_MESSAGE, call.signal, async (signal) => {
      const io = await (await host.rados()).openPool(nonEmpty(call, 'pool'), { namespace: nameOf(call, 'namespace') })
      return work(io.withLocatorKey(nameOf(call, 'locator')).withSnap(count(call, 'snap')), signal)
    })
  const statOf = (call: Call) => inPool(call, (io, signal) => io.stat(oidOf(call), { signal }))
  let newestMap: Promise<unknown> | undefined

  return {
    'GET objects/pools': async (call): Promise<PoolEntry[]> => {
      const rados = await host.rados()
      // Without a quorum, use the cached map.
      await answerWithin(
        SHORT_TIMEOUT_MS,
        TIMEOUT_MESSAGE,
        call.signal,
        () => (newestMap ??= rados.waitForLatestOsdMap().finally(() => (newestMap = undefined))),
      ).catch(logFailure(host.log, 'cannot fetch the newest OSD map', isInterruption, () => call.signal.aborted))
      const pools = await Promise.all(rados.listPools().map(({ id }) => rados.openPool(id)))
      return Promise.all(pools.map(poolEntry))
    },
    'GET objects/list': (call) => {
      const query = {
        allNamespaces: !call.query.has('namespace'),
        search: nameOf(call, 'search'),
        cursor: optional(call, 'cursor') || undefined,
      }
      return inPool(call, (io, signal) => listObjects(io, query, signal))
    },
    'GET objects/exists': async (call) => (await absent(statOf(call))) !== undefined,
    'GET objects/details': (call) => inPool(call, async (io, signal) => objectDetails(await host.rados(), io, oidOf(call), signal)),
    'GET objects/omap': (call) => inPool(call, (io, signal) => omapPage(io, oidOf(call), nameOf(call, 'cursor') || undefined, signal)),
    'GET objects/content': async (call) => {
      const name = oidOf(call)
      const { size, version } = await statOf(call)
      const read = async (offset: number, length: number): Promise<Uint8Array> => {
        const [now, bytes] = await inPool(
          call,
          (io, signal) => io.operateRead(name, (op) => op.stat().read(offset, length), { signal }),
          WRITE_MS,
        )
        if (now.version !== version) throw new HttpError(409, `${name} was modified during the download; download it again`)
        return bytes
      }
      await download(call, { name, size, etag: `"${version}"`, read })
    },
    'PUT objects/content': async (call) => {
      const [oid, { size, mayReplace, pieces }] = [oidOf(call), uploadOf(call)]
      if (size > OBJECT_UPLOAD_BYTES_MAX)
        throw new HttpError(413, `the upload is too large: a RADOS object upload is limited to ${OBJECT_UPLOAD_BYTES_MAX >> 20} MiB`)
      try {
        for await (const whole of pieces(OBJECT_UPLOAD_BYTES_MAX))
          await inPool(
            call,
            (io, signal) => io.operate(oid, (op) => op.create({ exclusive: !mayReplace }).writeFull(whole), { signal }),
            WRITE_MS,
          )
      } catch (error) {
        throw isCode(error, 'EEXIST') ? alreadyExists(oid) : error
      }
    },
  }
}
