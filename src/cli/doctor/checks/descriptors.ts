// Checks the limit on open files: of each running daemon, or else of this process, from which a start would inherit it.
import { isExpected } from '../../../base/mod.ts'
import { isAlive } from '../../../datadir/daemon-state.ts'
import { descriptorLimit, descriptorUse } from '../../../env/node/descriptors.ts'
import { error, type Finding, ok, orElse, unchecked, warning } from '../finding.ts'
import type { Folder } from '../subject.ts'

/** The stores and about 3,000 connections fit into this limit. */
const ADVISED = 4096
const RAISE = `Raise the hard limit ('ulimit -Hn', or LimitNOFILE in a systemd unit) to at least ${ADVISED}, and restart Sepiola.`

function ofLimit(who: string, limit: number, used?: number): Finding {
  if (!Number.isFinite(limit)) return unchecked('LIMIT_UNKNOWN', 'The system reports no limit on open files.', 'Check the limit yourself.')
  const cause = `${who} may open ${limit} files and connections.`
  return limit < ADVISED ? warning('LIMIT_LOW', cause, RAISE, { limit, used }) : ok('LIMIT_ENOUGH', cause, { limit, used })
}

function ofProcess(pid: number | undefined, names: string): Finding {
  const hidden = unchecked(
    'LIMIT_HIDDEN',
    `The open files of ${names} cannot be read from here.`,
    "On Linux, run this command as the daemon's user, and in its container.",
  )
  if (pid === undefined) return hidden
  try {
    const { limit, used, admitsClients } = descriptorUse(pid)
    if (admitsClients) return ofLimit(`The process of ${names}`, limit, used)
    const remedy = "Close idle clients, or raise the hard limit ('ulimit -Hn') and restart Sepiola."
    return error('LIMIT_REACHED', `The process of ${names} uses ${used} of ${limit} descriptors, and refuses new clients.`, remedy, {
      limit,
      used,
    })
  } catch (thrown) {
    if (isExpected(thrown, 'ENOENT', 'EACCES', 'EPERM')) return hidden
    throw thrown
  }
}

export function checkDescriptors({ cluster }: Folder): Finding[] {
  const alive = (cluster?.daemons ?? []).filter(isAlive)
  if (alive.length === 0) return [ofLimit('A daemon that is started from here', descriptorLimit())]
  const all = [...Map.groupBy(alive, ({ pid }) => pid)].map(([pid, daemons]) => ofProcess(pid, daemons.map(({ name }) => name).join(', ')))
  const limit = Math.min(...all.map(({ facts }) => Number(facts?.['limit'])))
  return orElse(
    all.filter(({ status }) => status !== 'ok'),
    ok('LIMIT_ENOUGH', `Each daemon may open at least ${limit} files and connections.`, { limit }),
  )
}
