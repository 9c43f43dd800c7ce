// `sepiola doctor`: checks a machine and its cluster for the usual causes of trouble, and prints each finding with its remedy.
import { utf8 } from '../../base/mod.ts'
import { connector } from '../common/connect.ts'
import { FAILED } from '../common/exit-code.ts'
import { type Globals, parseFlags } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { sepiolaOnly } from '../common/sepiola-only.ts'
import { counted, json, printable } from '../common/text.ts'
import { type CheckedFinding, examine } from './examine.ts'
import type { Status } from './finding.ts'
import { doctorUsage } from './help.ts'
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

export async function runDoctor(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  const { report } = parseFlags(argv, { report: { type: 'string' } }, { min: 0, max: 0, usage: doctorUsage }).values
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
    if (report !== '-' && io.format === 'plain') io.out(textOf(findings))
    else if (report !== '-') json(io, { status, findings })
    if (report !== undefined) await io.writeFile(report, utf8(`${JSON.stringify(await reportOf(examination), undefined, 2)}\n`))
    return EXIT_CODES[status]
  } finally {
    await close()
  }
}
