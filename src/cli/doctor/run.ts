// `sepiola doctor`: checks a machine and its cluster for the usual causes of trouble, and prints each finding with its remedy.

import { utf8 } from '../../base/mod.ts'
import { connector } from '../common/connect.ts'
import { command } from '../common/declaration.ts'
import { FAILED } from '../common/exit-code.ts'
import { pasteable, UsageError } from '../common/io.ts'
import { sepiolaOnly } from '../common/sepiola-only.ts'
import { counted, json, printable } from '../common/text.ts'
import { type CheckedFinding, examine } from './examine.ts'
import type { Status } from './finding.ts'
import { Monitors } from './monitors.ts'
import { reportOf } from './report.ts'

const TIMEOUT_MS = 10_000
/** From the gravest status to the best. */
const EXIT_CODES: Readonly<Record<Status, number>> = { error: FAILED, warning: 3, unchecked: 4, ok: 0 }
const STATUS_COLUMNS = 11
const CHECK_COLUMNS = 13

function textOf(findings: readonly CheckedFinding[]): string {
  // A remedy that several findings in a row share is printed once.
  const lines = findings.flatMap(({ check, status, cause, remedy }, i) => [
    status.padEnd(STATUS_COLUMNS) + check.padEnd(CHECK_COLUMNS) + printable(cause),
    ...(remedy === undefined || remedy === findings[i + 1]?.remedy ? [] : [' '.repeat(STATUS_COLUMNS + CHECK_COLUMNS) + printable(remedy)]),
  ])
  const count = (wanted: Status): number => findings.filter(({ status }) => status === wanted).length
  const summary = `${counted(count('error'), 'error')}, ${counted(count('warning'), 'warning')}, ${count('unchecked')} unchecked, ${count('ok')} ok`
  return `${lines.join('\n')}\n\n${summary}\n`
}

export const doctor = command({
  name: 'doctor',
  summary: `Checks this machine, and the server or cluster of --dir, for the usual causes of trouble: the daemons, permissions, file systems, open files,
ports, clocks, health, redundancy and backups. The cluster may be stopped, and the folder need not exist yet. With --mon, it checks a remote
cluster, but not its machines. Run it as the user who runs Sepiola.`,
  description: `It repairs nothing. To try a file system, it creates and removes a temporary folder there. It waits 10 seconds for each reply of the
cluster, or as long as --connect-timeout allows.`,
  flags: {
    report: {
      value: 'FILE',
      help: 'also write or replace a file for a bug report; it has no keys, names, paths, addresses, messages or variables',
    },
  },
  notes: [
    `Each finding is ok, a warning, an error, or unchecked if its check could not run. The exit code is 0 if all are ok, and 2 for a usage error.
Otherwise it is 1 if there is an error, 3 if there is a warning, and 4 if a check could not run, as in a folder without a cluster.`,
  ],
  async run({ flags: { report }, globals, io }) {
    if (report === '') throw new UsageError('--report requires a file')
    // The shared connection would wait for a stopped cluster, and has a longer time limit.
    const timeoutMs = globals.connectTimeoutMs ?? TIMEOUT_MS
    const { connect, close } = connector({ ...globals, connectTimeoutMs: timeoutMs }, io.signal)
    try {
      const connectOwn = sepiolaOnly(connect, 'doctor', "use 'ceph health detail' instead")
      const examination = await examine(globals, async () => new Monitors(await connectOwn(), timeoutMs, io.signal))
      io.signal.throwIfAborted()
      const { findings } = examination
      const status = (Object.keys(EXIT_CODES) as Status[]).find((one) => findings.some((finding) => finding.status === one)) ?? 'ok'
      // With `--report -`, standard output has only the report.
      if (report !== '-' && io.format === 'plain') io.out(pasteable(io, textOf(findings)))
      else if (report !== '-') json(io, { status, findings })
      if (report !== undefined) await io.writeFile(report, utf8(`${JSON.stringify(await reportOf(examination), undefined, 2)}\n`))
      return EXIT_CODES[status]
    } finally {
      await close()
    }
  },
})
