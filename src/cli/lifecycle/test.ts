// `sepiola test`: runs a command in any language against a temporary cluster, and removes the cluster when the command exits.
import { parseArgs } from 'node:util'
import { removeAfterKill } from '../../../cluster/internal.ts'
import { applyVariables, Cluster, type ClusterOptions, CONTROL_VARIABLE, serveControl } from '../../../cluster/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { runCommand } from '../../env/node/mod.ts'
import { defaultDir, type Globals, parseFlags, wholeNumber } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { dashboardLines } from './dashboard.ts'
import { checkUsage, machineOptions, s3Options, withBareValues } from './up.ts'

const testUsage = 'sepiola test [OPTIONS] -- COMMAND [ARGUMENT...]'

export const testHelp = `usage: ${testUsage}

Starts an empty in-memory cluster on free ports, runs COMMAND, and then removes the cluster.
COMMAND finds the cluster through the environment variables AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, SEPIOLA_DIR
and CEPH_CONF. It can send a POST request to $SEPIOLA_CONTROL/reset to empty the cluster.
COMMAND does not run in a shell. To use pipes or variables, run sh -c '...'.

Cluster options:
  --mons N                   the number of monitors (default: 1)
  --osds N                   the number of OSDs (default: 3)
  --mds N                    the number of metadata servers (default: 0)
  --rgw N                    the number of S3 gateways (default: 1)
  --size N                   the number of replicas in each pool (default: 3, or the number of OSDs if that is smaller)
  --store memory|block       keep the data in memory (the default) or on disk
  --option NAME=VALUE        set a configuration option; can be repeated
  --from FILE                start with the data of a file that 'sepiola cluster snapshot' saved
  --processes                run each daemon as a process, so that COMMAND can use 'sepiola cluster kill', 'inject' and similar commands
  --dashboard                serve the dashboard, and print its URL and password on standard error

S3 options:
  --bucket NAME,...          create these buckets
  --access-key A --secret-key S
                             the credentials of the first S3 user
  --s3-user UID[,ACCESS,SECRET]
                             create an additional S3 user; can be repeated
  --s3-port P                the port of the S3 endpoint (default: a free port)
  --s3-host ADDRESS          the listen address of the S3 endpoint (default: 127.0.0.1)
  --s3-domain NAME,...       domains for virtual-hosted-style requests to BUCKET.NAME
  --s3-region REGION         the region that the gateway reports (default: us-east-1)
  --s3-tls                   serve HTTPS with a certificate that the cluster generates
  --s3-anonymous [BUCKET,...]
                             allow unsigned requests, for everything or only for the objects in these buckets
  --s3-any-credentials       run requests with unknown credentials as the first user

The exit code is that of COMMAND, or 128 plus the signal number if a signal terminated it. It is 127 if COMMAND was not found, 126 if COMMAND
could not be run, and 1 if the cluster failed to start.`

const text = { type: 'string' } as const
const texts = { type: 'string', multiple: true } as const
const flags = {
  ...{ mons: text, osds: text, mds: text, rgw: text, size: text, store: text, option: texts },
  ...{ 'access-key': text, 'secret-key': text, bucket: texts, 's3-user': texts, 's3-anonymous': text, 's3-any-credentials': text },
  ...{ 's3-port': text, 's3-host': text, 's3-domain': texts, 's3-region': text },
  's3-tls': { type: 'boolean' },
  from: text,
  processes: { type: 'boolean' },
  dashboard: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const

/** The exit codes that a shell uses. */
const NOT_FOUND = 127
const CANNOT_RUN = 126

function clusterOptions(values: ReturnType<typeof parseFlags<typeof flags>>['values']): ClusterOptions {
  const { from, store = from === undefined ? 'memory' : undefined } = values
  if (store !== undefined && store !== 'block' && store !== 'memory')
    throw new UsageError(`invalid value '${store}' for --store: expected block or memory`)
  const given = machineOptions(values, 1)
  return {
    ...given,
    // A snapshot determines the number of monitors itself.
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

/** The command begins after `--` or at the first word that is not an option, because yarn and PowerShell remove a `--`. */
function split(argv: readonly string[]): { own: readonly string[]; command: readonly string[] } {
  const { tokens } = parseArgs({ args: withBareValues(argv), options: flags, strict: false, tokens: true })
  const first = tokens.find(({ kind }) => kind !== 'option')
  const at = first?.index ?? argv.length
  return { own: withBareValues(argv.slice(0, at)), command: argv.slice(first?.kind === 'option-terminator' ? at + 1 : at) }
}

export async function runTest(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  const { own, command } = split(argv)
  const namesCluster =
    globals.dir !== defaultDir(process.env) || globals.mon !== undefined || own.some((word) => /^--(dir|mon)(=|$)/.test(word))
  if (namesCluster)
    throw new UsageError(
      "test creates a temporary cluster and cannot be used with --dir or --mon; use 'sepiola up' for a persistent cluster",
    )
  const usage = "sepiola test [OPTIONS] -- COMMAND; 'sepiola help test' lists the options"
  const { values } = parseFlags(own, flags, { min: 0, max: 0, usage })
  if (values.help) {
    io.out(`${testHelp}\n`)
    return 0
  }
  if (command.length === 0) throw new UsageError(`missing command to run; usage: ${usage}`)
  const options = clusterOptions(values)
  await checkUsage(options)
  const cluster = await Cluster.start({ ...options, signal: io.signal, onWarning: io.err })
  // Daemons that run as processes clean up after themselves.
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
    io.err(`sepiola: ${error.message}${isLine ? "; the command does not run in a shell, so use sh -c '...' for shell syntax" : ''}`)
    return error.code === 'ENOENT' ? NOT_FOUND : CANNOT_RUN
  } finally {
    control.close()
  }
}
