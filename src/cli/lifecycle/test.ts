// `sepiola test`: runs a command of any language beside a cluster of its own, which ends with it.
import { parseArgs } from 'node:util'
import { removeAfterKill } from '../../../cluster/internal.ts'
import { applyVariables, Cluster, type ClusterOptions, CONTROL_VARIABLE, serveControl } from '../../../cluster/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { runCommand } from '../../env/node/mod.ts'
import { defaultDir, type Globals, parseFlags, wholeNumber } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { dashboardLines } from './dashboard.ts'
import { checkUsage, machineOptions, s3Options, withAnonymousValue } from './up.ts'

const testUsage =
  'sepiola test [--bucket NAME,...] [--s3-user UID[,ACCESS,SECRET]]... [--access-key A --secret-key S] [--s3-port P] [--s3-host ADDRESS] [--s3-domain NAME,...] [--s3-region REGION] [--s3-tls] [--s3-anonymous [BUCKET,...]] [--mons 1] [--osds 3] [--mds 0] [--rgw 1] [--size 3] [--store memory|block] [--option NAME=VALUE]... [--from FILE] [--processes] [--dashboard] -- COMMAND [ARGUMENT...]'

export const testHelp = `${testUsage}
Starts an empty cluster in memory and on free ports, runs COMMAND, and takes the cluster away. COMMAND finds it by AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID,
AWS_SECRET_ACCESS_KEY and AWS_REGION, by SEPIOLA_DIR and by CEPH_CONF. A POST to $SEPIOLA_CONTROL/reset empties the cluster.
No shell reads COMMAND: for pipes and variables, run sh -c '...'.
  --from FILE    starts with the data of a state, as 'sepiola cluster snapshot' saves it
  --processes    each daemon is a process, for COMMAND to break with 'sepiola cluster kill', 'inject' and the like
  --dashboard    serves the cluster's page, and names it on stderr
The other options are those of 'sepiola up'.
Exit code: that of COMMAND; 128 and the number of a signal that ended it; 127 if there is no such program, 126 if it cannot be run; 1 if no cluster started.`

const text = { type: 'string' } as const
const texts = { type: 'string', multiple: true } as const
const flags = {
  ...{ mons: text, osds: text, mds: text, rgw: text, size: text, store: text, option: texts },
  ...{ 'access-key': text, 'secret-key': text, bucket: texts, 's3-user': texts, 's3-anonymous': text },
  ...{ 's3-port': text, 's3-host': text, 's3-domain': texts, 's3-region': text },
  's3-tls': { type: 'boolean' },
  from: text,
  processes: { type: 'boolean' },
  dashboard: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const

/** As a shell ends. */
const NOT_FOUND = 127
const CANNOT_RUN = 126

function clusterOptions(values: ReturnType<typeof parseFlags<typeof flags>>['values']): ClusterOptions {
  const { from, store = from === undefined ? 'memory' : undefined } = values
  if (store !== undefined && store !== 'block' && store !== 'memory') throw new UsageError(`--store takes block or memory, not '${store}'`)
  const given = machineOptions(values, 1)
  return {
    ...given,
    // A state has its own.
    mons: given.mons ?? (from === undefined ? 1 : undefined),
    from,
    size: values.size === undefined ? undefined : wholeNumber('--size', values.size, 0, 1, 10),
    store,
    accessKey: values['access-key'],
    secretKey: values['secret-key'],
    ...s3Options(values),
    mode: values.processes ? 'processes' : 'inline',
    dashboard: values.dashboard ?? false,
  }
}

/** The command begins behind `--`, or at the first word that is no option: yarn and PowerShell take a `--` away. */
function split(argv: readonly string[]): { own: readonly string[]; command: readonly string[] } {
  const { tokens } = parseArgs({ args: withAnonymousValue(argv), options: flags, strict: false, tokens: true })
  const first = tokens.find(({ kind }) => kind !== 'option')
  const at = first?.index ?? argv.length
  return { own: withAnonymousValue(argv.slice(0, at)), command: argv.slice(first?.kind === 'option-terminator' ? at + 1 : at) }
}

export async function runTest(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  const { own, command } = split(argv)
  const namesCluster =
    globals.dir !== defaultDir(process.env) || globals.mon !== undefined || own.some((word) => /^--(dir|mon)(=|$)/.test(word))
  if (namesCluster) throw new UsageError("test makes a cluster of its own, and takes no --dir or --mon: 'sepiola up' makes one that stays")
  // The whole usage would hide the sentence.
  const usage = "sepiola test [OPTIONS] -- COMMAND; 'sepiola help test' lists the options"
  const { values } = parseFlags(own, flags, { min: 0, max: 0, usage })
  if (values.help) {
    io.out(`${testHelp}\n`)
    return 0
  }
  if (command.length === 0) throw new UsageError(`the command is missing; usage: ${usage}`)
  const options = clusterOptions(values)
  await checkUsage(options)
  const cluster = await Cluster.start({ ...options, signal: io.signal, onWarning: io.err })
  // Daemons in processes of their own see to that themselves.
  const callOff = values.processes ? undefined : removeAfterKill(cluster.dir)
  try {
    if (cluster.hasDashboard) for (const line of dashboardLines(cluster.dashboard)) io.err(line)
    return await runWithCluster(cluster, command, io)
  } finally {
    await cluster.stop()
    await callOff?.()
  }
}

async function runWithCluster(cluster: Cluster, command: readonly string[], io: CliIo): Promise<number> {
  const env = { ...process.env }
  const control = await serveControl(cluster)
  applyVariables(env, { ...cluster.env, [CONTROL_VARIABLE]: control.url })
  try {
    io.signal.throwIfAborted()
    return await runCommand(command, { env })
  } catch (error) {
    if (!(error instanceof SepiolaError)) throw error
    const isLine = error.code === 'ENOENT' && /[\s=]/.test(command[0] ?? '')
    io.err(`sepiola: ${error.message}${isLine ? "; no shell reads the command: for that, run sh -c '...'" : ''}`)
    return error.code === 'ENOENT' ? NOT_FOUND : CANNOT_RUN
  } finally {
    control.close()
  }
}
