// The works of the everyday table, and the server on which each of them runs.
import { residentMiB } from '../../cpu.ts'
import { RESIDENT_PEAK } from '../../rows.ts'
import type { Contender, Server, Setup } from '../../sides/side.ts'
import { onNewServer } from '../new-server.ts'
import { s3Works } from '../s3.ts'
import { warmGateway } from '../warm-up.ts'
import type { Work, WorkOptions } from '../work.ts'
import { collectionWorks, httpsCollectionWork } from './collections.ts'
import { copyWork, multipartWork } from './copies.ts'
import { foldersWork } from './folders.ts'
import { everyday } from './load.ts'
import { programWorks } from './programs.ts'
import { smallWorks } from './small.ts'
import { freshPutWorks, httpsWorks } from './transfers.ts'

const httpWorks = [...smallWorks, ...programWorks, multipartWork, copyWork, ...freshPutWorks]

/** Runs the wanted loads on one server, because a server keeps some memory from each. Works that only some sides have are no such loads. */
const peakUnder = (works: readonly Work<Server>[]): Work<Server> =>
  everyday([RESIDENT_PEAK], async (server, options) => {
    for (const work of works) if (work.rows.some(options.wanted) && !work.appliesTo) await work.run(server, { ...options, seconds: 1 })
    return { [RESIDENT_PEAK]: async () => ({ value: residentMiB(server.pids.values(), 'peak') }) }
  })

/** A server speaks either HTTP or HTTPS, so the figure is the higher of two peaks. The side's own server has done its other loads already. */
function memoryWork(contenders: readonly Contender<Server>[]): Work<Server> {
  const both = [peakUnder(httpWorks), onNewServer(contenders, peakUnder(httpsWorks), { hasTls: true })]
  return {
    rows: [RESIDENT_PEAK],
    isHeavy: true,
    startsOwnServer: true,
    roundsMax: 1,
    async run(side, options) {
      let value = 0
      for (const work of both) value = Math.max(value, (await work.run(side, options))[RESIDENT_PEAK]?.value ?? 0)
      return Object.fromEntries(value > 0 ? [[RESIDENT_PEAK, { value }]] : [])
    },
  }
}

export function everydayWorks(contenders: readonly Contender<Server>[]): Work<Server>[] {
  const fresh = (works: readonly Work<Server>[], setup?: Setup): Work<Server>[] => works.map((work) => onNewServer(contenders, work, setup))
  return [
    ...fresh(httpWorks),
    ...fresh(httpsWorks, { hasTls: true }),
    ...fresh(collectionWorks, { logsCollections: true }),
    ...fresh([httpsCollectionWork], { logsCollections: true, hasTls: true }),
    ...s3Works,
    // These come last, because MinIO scans its objects in the background, even during the turns of other sides.
    { ...foldersWork, isHeavy: true },
    memoryWork(contenders),
  ]
}

/** Only the rows for a warm server bring a warm-up. It includes small PUTs, as in the table of warm servers, and lists nothing. */
export async function warmForPuts(side: Server, options: WorkOptions): Promise<void> {
  if (s3Works.some(({ rows }) => rows.some(options.wanted)))
    await warmGateway(side, { ...options, wanted: (row) => row === 's3-4k-put' || options.wanted(row) })
}
