// The works of the everyday table, and the server on which each of them runs.
import { residentMiB } from '../../cpu.ts'
import { RESIDENT_PEAK } from '../../rows.ts'
import type { Contender, Server, Setup, SideName } from '../../sides/side.ts'
import { onNewServer } from '../new-server.ts'
import { s3Works } from '../s3.ts'
import { warmGateway } from '../warm-up.ts'
import type { Figure, Work, WorkOptions } from '../work.ts'
import { collectionWorks, httpsCollectionWork } from './collections.ts'
import { copyWork, multipartWork } from './copies.ts'
import { foldersWork } from './folders.ts'
import { programWorks } from './programs.ts'
import { deleteObjects, oneClientWorks, versionedPuts, versionedSyncs } from './small.ts'
import { freshPutWorks, httpsWorks } from './transfers.ts'

/** Runs the wanted works one after another on the same server, which keeps some memory from each of them. */
function together(works: readonly Work<Server>[]): Work<Server> {
  const turns = new Map<SideName, number>()
  return {
    rows: works.flatMap(({ rows }) => rows),
    needs: Object.assign({}, ...works.map(({ needs }) => needs)),
    isHeavy: true,
    async run(server, options) {
      const turn = (turns.get(server.name) ?? 0) + 1
      const figures: Record<string, Figure> = {}
      for (const { rows, roundsMax = turn, run } of works)
        if (rows.some(options.wanted) && turn <= roundsMax) Object.assign(figures, await run(server, options))
      turns.set(server.name, turn)
      return figures
    },
  }
}

/** @param longRounds the rounds of the works that take longest. */
export function everydayWorks(contenders: readonly Contender<Server>[], longRounds: number): Work<Server>[] {
  /** The highest peak among each side's servers. */
  const peaks = new Map<SideName, number>()
  function notePeak({ name, pids }: Server): number {
    const peak = Math.max(peaks.get(name) ?? 0, residentMiB(pids.values(), 'peak'))
    peaks.set(name, peak)
    return peak
  }
  const withPeak = (work: Work<Server>): Work<Server> => ({
    ...work,
    async run(server, options) {
      const figures = await work.run(server, options)
      notePeak(server)
      return figures
    },
  })
  const fresh = (work: Work<Server>, setup?: Setup): Work<Server> => onNewServer(contenders, work, setup)
  const long = (work: Work<Server>): Work<Server> => ({ ...work, roundsMax: longRounds })
  const sequence = together([multipartWork, copyWork, deleteObjects, versionedPuts, ...programWorks.map(long)])
  return [
    ...[...oneClientWorks, ...freshPutWorks, sequence].map((work) => fresh(withPeak(work))),
    fresh(withPeak(together(httpsWorks)), { hasTls: true }),
    fresh(long(versionedSyncs)),
    ...collectionWorks.map((work) => fresh(long(work), { logsCollections: true })),
    fresh(long(httpsCollectionWork), { logsCollections: true, hasTls: true }),
    ...s3Works,
    // The folders come late, because MinIO scans its objects in the background, even during the turns of other sides.
    { ...foldersWork, isHeavy: true },
    {
      rows: [RESIDENT_PEAK],
      isHeavy: true,
      startsOwnServer: true,
      roundsMax: 1,
      run: async (side) => ({ [RESIDENT_PEAK]: { value: notePeak(side) } }),
    },
  ]
}

/** Only the rows for a warm server bring a warm-up. It includes small PUTs, as in the table of warm servers, and lists nothing. */
export async function warmForPuts(side: Server, options: WorkOptions): Promise<void> {
  if (s3Works.some(({ rows }) => rows.some(options.wanted)))
    await warmGateway(side, { ...options, wanted: (row) => row === 's3-4k-put' || options.wanted(row) })
}
