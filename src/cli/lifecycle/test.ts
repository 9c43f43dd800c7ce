// `sepiola test`: runs a command in any language against a temporary cluster, and removes the cluster when the command exits.
import { parseArgs } from 'node:util'
import { removeAfterKill, withRecording } from '../../../cluster/internal.ts'
import { applyVariables, Cluster, type ClusterOptions, CONTROL_VARIABLE, serveControl } from '../../../cluster/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { runCommand } from '../../env/node/mod.ts'
import { commandHelp } from '../common/command-help.ts'
import { type Command, command, type FlagValues, parserOptions } from '../common/declaration.ts'
import { defaultDir } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { checkUsage } from '../settings/check.ts'
import { settingFlags, withBareValues } from '../settings/flags.ts'
import { flagOptions } from '../settings/read.ts'
import { dashboardLines } from './dashboard.ts'

const TITLES = { daemons: 'Cluster options', network: 'Network options', s3: 'S3 options' }

const FLAGS = {
  ...settingFlags('test', TITLES),
  processes: {
    group: TITLES.daemons,
    help: "run each daemon as a process, so that COMMAND can use 'sepiola cluster kill', 'inject' and similar commands",
  },
  dashboard: { group: TITLES.daemons, help: 'serve the dashboard, and print its URL and password on standard error' },
  's3-tls': { group: TITLES.s3, help: 'serve HTTPS with a certificate that the cluster generates' },
  // Global flags end at `test`, because the words after it include another program's command line.
  help: { short: 'h', isHidden: true },
} as const

/** The exit codes that a shell uses. */
const NOT_FOUND = 127
const CANNOT_RUN = 126

const HAS_OWN_CLUSTER = "test creates a temporary cluster and cannot be used with --dir or --mon; use 'sepiola up' for a persistent cluster"

function clusterOptions(flags: FlagValues<typeof FLAGS>): ClusterOptions {
  const given = flagOptions('test', flags)
  return {
    // A snapshot determines the number of monitors and the store itself.
    ...(given.from === undefined && { mons: 1, store: 'memory' }),
    ...given,
    s3Tls: flags['s3-tls'],
    mode: flags.processes ? 'processes' : 'inline',
    dashboard: flags.dashboard ?? false,
  }
}

/** Puts `--` before COMMAND, which may also begin at the first word that is not an option, because yarn and PowerShell remove a `--`. */
function withTerminator(argv: readonly string[]): string[] {
  const { tokens } = parseArgs({ args: withBareValues(argv), options: parserOptions(FLAGS), strict: false, tokens: true })
  const first = tokens.find(({ kind }) => kind !== 'option')
  const at = first?.index ?? argv.length
  const own = withBareValues(argv.slice(0, at))
  if (own.some((word) => /^--(dir|mon)(=|$)/.test(word))) throw new UsageError(HAS_OWN_CLUSTER)
  const rest = argv.slice(first?.kind === 'option-terminator' ? at + 1 : at)
  return rest.length === 0 ? own : [...own, '--', ...rest]
}

export const test: Command = command({
  name: 'test',
  summary: 'Starts an empty in-memory cluster on free ports, runs COMMAND, and then removes the cluster.',
  description: `COMMAND finds the cluster through the environment variables AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, SEPIOLA_DIR
and CEPH_CONF. It can send a POST request to $SEPIOLA_CONTROL/reset to empty the cluster.
COMMAND does not run in a shell. To use pipes or variables, run sh -c '...'.`,
  arguments: { '-- COMMAND': 'the program to run', '[ARGUMENT...]': 'its arguments' },
  minArguments: 0,
  flags: FLAGS,
  notes: [
    `The exit code is that of COMMAND, or 128 plus the signal number if a signal terminated it. It is 127 if COMMAND was not found, 126 if COMMAND
could not be run, and 1 if the cluster failed to start.`,
  ],
  prepare: withTerminator,
  async run({ args, flags, usage, globals, io }) {
    if (globals.dir !== defaultDir(process.env) || globals.mon !== undefined) throw new UsageError(HAS_OWN_CLUSTER)
    if (flags.help) {
      io.out(commandHelp(test))
      return 0
    }
    if (args.length === 0) throw new UsageError(`missing command to run; usage: ${usage}`)
    const options = clusterOptions(flags)
    await checkUsage(options)
    const cluster = await Cluster.start({ ...withRecording(options), signal: io.signal, onWarning: io.err })
    // Daemons that run as processes clean up after themselves.
    const callOff = flags.processes ? undefined : removeAfterKill(cluster.dir)
    try {
      if (cluster.hasDashboard) for (const line of dashboardLines(cluster.dashboard)) io.err(line)
      return await runWithCluster(cluster, args, io)
    } finally {
      await cluster.stop()
      await callOff?.()
    }
  },
})

async function runWithCluster(cluster: Cluster, words: readonly string[], io: CliIo): Promise<number> {
  const env = { ...process.env }
  const control = await serveControl(cluster)
  applyVariables(env, { ...cluster.env, [CONTROL_VARIABLE]: control.url })
  try {
    io.signal.throwIfAborted()
    return await runCommand(words, { env })
  } catch (error) {
    if (!(error instanceof SepiolaError)) throw error
    const isLine = error.code === 'ENOENT' && /[\s=]/.test(words[0] ?? '')
    io.err(`sepiola: ${error.message}${isLine ? "; the command does not run in a shell, so use sh -c '...' for shell syntax" : ''}`)
    return error.code === 'ENOENT' ? NOT_FOUND : CANNOT_RUN
  } finally {
    control.close()
  }
}
