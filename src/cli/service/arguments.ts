// The command line of `sepiola service`.

import { resolve } from 'node:path'
import { dataDirectoryIn } from '../../datadir/server-folder.ts'
import { type ServiceManager, thisManager } from '../../env/node/service-manager.ts'
import type { CommandLine } from '../common/declaration.ts'
import { DIR_FLAG, type Globals, wholeNumber } from '../common/globals.ts'
import { UsageError } from '../common/io.ts'
import { folderOf, parseServerArguments } from '../server/arguments.ts'
import { flagOptions } from '../settings/read.ts'

export const SERVICE_FLAGS = {
  dir: DIR_FLAG,
  user: { value: 'NAME', help: 'the user who runs the daemons; not root (default: the owner of D, or sepiola if root owns D)' },
  unit: { value: 'NAME', help: 'the name of the service (default: sepiola)' },
  manager: { value: 'systemd|launchd', help: 'the kind of unit (default: launchd on macOS, systemd on Linux)' },
  'unit-dir': { value: 'FOLDER', help: "the folder of the unit (default: the service manager's folder for the units of the system)" },
  wait: {
    value: 'SECONDS',
    help: 'how long to wait for the addresses and disks, up to 3600 (default: 90); an OSD whose disk comes later starts then',
  },
  variables: {
    value: 'FILE',
    help: "a file of NAME=VALUE lines with a server's variables, such as MINIO_ROOT_PASSWORD; the unit holds only its path",
  },
}

export interface ServiceArguments {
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

/** Repeats `--`, so that the parser leaves it among the arguments. */
export const withSeparator = (argv: readonly string[]): readonly string[] =>
  argv.includes('--') ? argv.toSpliced(argv.indexOf('--'), 0, '--') : argv

function serverOf([verb, ...argv]: readonly string[]): ServiceArguments['server'] {
  if (verb !== 'server')
    throw new UsageError("only 'server DIR' may follow --; for a cluster of 'sepiola up' or 'sepiola join', pass --dir instead")
  const { flags: values, args } = parseServerArguments(argv)
  flagOptions('server', { memory: values.memlimit, ...values }) // A unit with an invalid value would fail at every start.
  const folder = resolve(folderOf(args))
  const [configDir, certsDir] = [values['config-dir'], values['certs-dir']].map((path) => path && resolve(path))
  const certs = certsDir ?? (configDir && resolve(configDir, 'certs'))
  const words = Object.entries({ ...values, 'config-dir': configDir, 'certs-dir': certsDir }).flatMap(([flag, value]) =>
    [value ?? []].flat().map((one) => (one === true ? `--${flag}` : `--${flag}=${one}`)),
  )
  return { argv: [folder, ...words], folder, certs }
}

/** @throws UsageError. */
export function serviceArguments(
  { args, flags: values, usage }: CommandLine<typeof SERVICE_FLAGS>,
  globals: Pick<Globals, 'dir' | 'isDirGiven' | 'mon'>,
): ServiceArguments {
  if (args.length > 0 && args[0] !== '--') throw new UsageError(`unexpected argument '${args[0]}'; usage: ${usage}`)
  if (globals.mon !== undefined)
    throw new UsageError('the service command cannot be used with --mon or --conf; select the data directory with --dir')
  const { user, unit: name = 'sepiola', manager = thisManager, variables } = values
  if (manager !== undefined && manager !== 'systemd' && manager !== 'launchd')
    throw new UsageError(`invalid value '${manager}' for --manager: expected systemd or launchd`)
  if (!/^\w[\w.-]{0,63}$/.test(name) || /\.(service|plist)$/.test(name))
    throw new UsageError(`invalid value '${name}' for --unit: use up to 64 letters, digits, '_', '.' and '-', without .service or .plist`)
  if (user !== undefined && !/^[A-Za-z_][\w.-]{0,30}$/.test(user))
    throw new UsageError(`invalid value '${user}' for --user: expected a user name, such as sepiola`)
  const server = args.length === 0 ? undefined : serverOf(args.slice(1))
  if (variables !== undefined && !server) throw new UsageError("--variables applies only to a server: add '-- server DIR'")
  const dir = resolve(server ? dataDirectoryIn(server.folder) : globals.dir)
  if (globals.isDirGiven && resolve(globals.dir) !== dir)
    throw new UsageError(`--dir ${globals.dir} is not the folder of the server, ${server?.folder}: omit --dir`)
  if (values['unit-dir'] === '') throw new UsageError("invalid value '' for --unit-dir: expected a folder")
  return {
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
