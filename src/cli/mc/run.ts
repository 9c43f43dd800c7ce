// The image's `mc`: the commands of MinIO's client that compose files use to wait for a server and to set it up. It refuses any other
// command or flag by name.
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { Writable } from 'node:stream'
import { version } from '../../base/version.ts'
import { trustAuthorities } from '../common/authorities.ts'
import { parseFlags } from '../common/globals.ts'
import { keyCommands } from './admin/keys.ts'
import { policyCommands } from './admin/policies.ts'
import { userCommands } from './admin/users.ts'
import { Aliases } from './aliases.ts'
import { anonymousCommands } from './anonymous.ts'
import { bucketCommands } from './buckets.ts'
import { Client } from './client.ts'
import type { McCommands, McContext, McFlags } from './command.ts'
import { copyCommands } from './copy.ts'
import { lifecycleCommands } from './lifecycle.ts'
import { objectCommands } from './objects.ts'
import { serverCommands } from './servers.ts'
import { settingCommands } from './settings.ts'

interface Streams {
  readonly stdin: AsyncIterable<Uint8Array>
  readonly stdout: Writable
  readonly stderr: Writable
}

const commands: McCommands = {
  ...serverCommands,
  ...bucketCommands,
  ...anonymousCommands,
  ...objectCommands,
  ...copyCommands,
  ...lifecycleCommands,
  ...settingCommands,
  ...userCommands,
  ...keyCommands,
  ...policyCommands,
}

/** This mc never prints colours or progress and uses no pager, so the last three change nothing. */
const globalFlags = {
  'config-dir': { type: 'string', short: 'C' },
  insecure: { type: 'boolean' },
  json: { type: 'boolean' },
  quiet: { type: 'boolean', short: 'q' },
  'no-color': { type: 'boolean' },
  'disable-pager': { type: 'boolean' },
} as const
/** The short forms of the last word of a command. */
const ABBREVIATIONS = new Map(Object.entries({ s: 'set', ls: 'list', rm: 'remove' }))

const helpText = (): string =>
  [
    "usage: mc [--config-dir DIR] [--insecure] [--json] [--quiet] COMMAND\n\nThis is Sepiola's replacement for MinIO's client. It has only these commands:",
    ...Object.entries(commands).map(([name, { usage }]) => `  mc ${name} ${usage}`.trimEnd()),
    "\nThe variable MC_HOST_NAME=http://ACCESS:SECRET@HOST:PORT defines the alias NAME. The alias 'local' is the server in this container.",
  ].join('\n')

/** Splits a command line into the command's name and the rest. Flags may stand between the words of the name. @throws Error. */
function findCommand(argv: readonly string[]): { name: string; rest: string[] } {
  const flags: string[] = []
  let name = ''
  for (const [n, word] of argv.entries()) {
    if (word.startsWith('-') || /^(-C|--config-dir)$/.test(argv[n - 1] ?? '')) {
      flags.push(word)
      continue
    }
    name = name ? `${name} ${ABBREVIATIONS.get(word) ?? word}` : word
    if (Object.hasOwn(commands, name)) return { name, rest: [...flags, ...argv.slice(n + 1)] }
    if (!Object.keys(commands).some((known) => known.startsWith(`${name} `))) break
  }
  throw new Error(
    `'${`mc ${name}`.trim()}' is not supported by Sepiola's mc: 'mc --help' lists its commands, and MinIO's own mc has the others`,
  )
}

function contextOf(flags: McFlags, environment: NodeJS.ProcessEnv, streams: Streams): McContext {
  const { stdout, stderr } = streams
  const folder = String(flags['config-dir'] || environment['MC_CONFIG_DIR'] || join(homedir(), '.mc'))
  const aliases = new Aliases(folder, environment)
  trustAuthorities(join(folder, 'certs', 'CAs'), (message) => stderr.write(`mc: <WARNING> ${message}\n`))
  const isInsecure = flags['insecure'] === true || /^(1|true)$/i.test(environment['MC_INSECURE'] ?? '')
  return {
    aliases,
    isInsecure,
    target(text, needs) {
      const [alias = '', bucket = '', ...parts] = text.split('/')
      const [found, key] = [aliases.find(alias), parts.join('/')]
      // MinIO's client would take the text as a local path, and `mb` would create a folder.
      if (!found) throw new Error(`'${text}' does not begin with an alias: define one with 'mc alias set' or the variable MC_HOST_NAME`)
      if ((needs && !bucket) || (needs === 'key' && !key))
        throw new Error(`'${text}' has no ${needs}: expected ALIAS/BUCKET${needs === 'key' ? '/KEY' : ''}`)
      return { alias, client: new Client(found, isInsecure), bucket, key }
    },
    print: (text, fields) => void stdout.write(`${flags['json'] ? JSON.stringify({ status: 'success', ...fields }) : text}\n`),
    input: () => streams.stdin,
    write: (bytes) => new Promise((resolve) => stdout.write(bytes, () => resolve())),
  }
}

/** Runs a command line. @returns the exit code, which is 1 for every failure, as in MinIO's client. */
export async function runMc(argv: readonly string[], environment: NodeJS.ProcessEnv, streams: Streams): Promise<number> {
  const { stdout, stderr } = streams
  try {
    if (argv.length === 0 || argv.includes('--help') || argv.includes('-h')) stdout.write(`${helpText()}\n`)
    else if (argv[0] === '--version' || argv[0] === '-v') stdout.write(`mc version ${version} (Sepiola)\n`)
    else {
      const { name, rest } = findCommand(argv)
      const { usage, count, flags, run } = commands[name] as McCommands[string]
      const limits = { min: count[0], max: count[1], usage: `mc ${name} ${usage}` }
      const { values, positionals } = parseFlags(rest, { ...globalFlags, ...flags }, limits)
      await run(positionals as [string], values, contextOf(values, environment, streams))
    }
    return 0
  } catch (error) {
    for (const { message } of error instanceof AggregateError ? error.errors : [error]) {
      if (argv.includes('--json')) stdout.write(`${JSON.stringify({ status: 'error', error: { message } })}\n`)
      else stderr.write(`mc: <ERROR> ${message}\n`)
    }
    return 1
  }
}
