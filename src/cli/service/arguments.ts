// The command line of `sepiola service`.
import { resolve } from 'node:path'
import { dataDirectoryIn } from '../../datadir/server-folder.ts'
import { type ServiceManager, thisManager } from '../../env/node/service-manager.ts'
import { type Globals, parseFlags, wholeNumber } from '../common/globals.ts'
import { UsageError } from '../common/io.ts'
import { folderOf, parseServerArguments } from '../server/arguments.ts'
import { flagOptions } from '../settings/read.ts'
import { serviceUsage } from './help.ts'

const text = { type: 'string' } as const
const flags = { user: text, unit: text, manager: text, 'unit-dir': text, wait: text, variables: text }
const FLAGS_OF: Readonly<Record<string, readonly string[]>> = {
  install: Object.keys(flags),
  print: ['user', 'unit', 'manager', 'wait', 'variables'],
  uninstall: ['unit', 'manager', 'unit-dir'],
  run: ['wait', 'variables'],
}

export interface ServiceArguments {
  readonly verb: string
  /** The absolute path of the data directory. */
  readonly dir: string
  /** Whether the command line names the data directory. */
  readonly isDirGiven: boolean
  readonly user: string | undefined
  readonly name: string
  readonly manager: ServiceManager | undefined
  readonly unitDir: string | undefined
  readonly waitSeconds: number
  readonly variables: string | undefined
  /** The arguments of `sepiola server`, with absolute paths, and its DIR and certificates. */
  readonly server: { readonly argv: readonly string[]; readonly folder: string; readonly certs: string | undefined } | undefined
}

function serverOf([verb, ...argv]: readonly string[]): ServiceArguments['server'] {
  if (verb !== 'server')
    throw new UsageError("only 'server DIR' may follow --; for a cluster of 'sepiola up' or 'sepiola join', pass --dir instead")
  const { flags: values, args } = parseServerArguments(argv)
  flagOptions('server', values) // A unit with an invalid value would fail at every start.
  const folder = resolve(folderOf(args))
  const certs = values['certs-dir'] && resolve(values['certs-dir'])
  const words = Object.entries({ ...values, 'certs-dir': certs }).flatMap(([flag, value]) =>
    [value ?? []].flat().map((one) => (one === true ? `--${flag}` : `--${flag}=${one}`)),
  )
  return { argv: [folder, ...words], folder, certs }
}

/** @throws UsageError. */
export function parseServiceArguments(argv: readonly string[], globals: Pick<Globals, 'dir' | 'isDirGiven' | 'mon'>): ServiceArguments {
  const usage = `${serviceUsage}; 'sepiola help service' lists the options`
  const at = argv.indexOf('--')
  const { values, positionals } = parseFlags(at < 0 ? argv : argv.slice(0, at), flags, { min: 1, max: 1, usage })
  const [verb = ''] = positionals
  if (!Object.hasOwn(FLAGS_OF, verb)) throw new UsageError(`unknown command 'service ${verb}'; usage: ${usage}`)
  const foreign = Object.keys(values).find((flag) => !FLAGS_OF[verb]?.includes(flag))
  if (foreign) throw new UsageError(`--${foreign} cannot be used with 'service ${verb}'`)
  if (globals.mon !== undefined)
    throw new UsageError('the service command cannot be used with --mon or --conf; select the data directory with --dir')
  const { user, unit: name = 'sepiola', manager = thisManager, variables } = values
  if (manager !== undefined && manager !== 'systemd' && manager !== 'launchd')
    throw new UsageError(`invalid value '${manager}' for --manager: expected systemd or launchd`)
  if (!/^\w[\w.-]{0,63}$/.test(name) || /\.(service|plist)$/.test(name))
    throw new UsageError(`invalid value '${name}' for --unit: use up to 64 letters, digits, '_', '.' and '-', without .service or .plist`)
  if (user !== undefined && !/^[A-Za-z_][\w.-]{0,30}$/.test(user))
    throw new UsageError(`invalid value '${user}' for --user: expected a user name, such as sepiola`)
  const server = at < 0 ? undefined : serverOf(argv.slice(at + 1))
  if (variables !== undefined && !server) throw new UsageError("--variables applies only to a server: add '-- server DIR'")
  const dir = resolve(server ? dataDirectoryIn(server.folder) : globals.dir)
  if (globals.isDirGiven && resolve(globals.dir) !== dir)
    throw new UsageError(`--dir ${globals.dir} is not the folder of the server, ${server?.folder}: omit --dir`)
  if (values['unit-dir'] === '') throw new UsageError("invalid value '' for --unit-dir: expected a folder")
  return {
    verb,
    dir,
    isDirGiven: globals.isDirGiven === true || server !== undefined,
    user,
    name,
    manager,
    unitDir: values['unit-dir'],
    waitSeconds: wholeNumber('--wait', values.wait, 90, 0, 3600),
    variables: variables === undefined ? undefined : resolve(variables),
    server,
  }
}
