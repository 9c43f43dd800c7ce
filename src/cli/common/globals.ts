import { dataDirectoryIn, orImageServer } from '../../datadir/server-folder.ts'
import { UsageError } from './io.ts'

export interface Globals {
  readonly dir: string
  /** Whether `dir` comes from --dir. */
  readonly isDirGiven?: boolean
  readonly mon: string | undefined
  /** Whether `mon` comes from --conf. */
  readonly isMonFromConf?: boolean
  readonly keyring: string | undefined
  /** The CA certificate file of a cluster that uses TLS. It is used with --mon. */
  readonly tlsCa: string | undefined
  readonly name: string
  readonly format: 'plain' | 'json' | 'json-pretty'
  readonly help: boolean
  /** The path of a ceph.conf, which conf.ts reads. */
  readonly conf?: string | undefined
  /** The wire protocol, if --protocol chooses one. */
  readonly protocol?: 'ceph' | 'sepiola' | undefined
  /** The timeout for connecting to a monitor. */
  readonly connectTimeoutMs?: number | undefined
  /** Whether to print the commands that are sent to the monitors. */
  readonly verbose?: boolean
  /** The channel (* for all) and minimum level of the cluster log to follow. */
  readonly watch?: { readonly channel: string; readonly level: string } | undefined
}

type GlobalFlagValues = Record<string, string>
/** The key under which a flag's value is stored, or a function that handles the value. */
type FlagHandler = string | ((value: string, found: GlobalFlagValues) => void)
const refuse = (sentence: string) => (): never => {
  throw new UsageError(sentence)
}

/** Flags that are accepted anywhere on the command line. */
const valueFlags: ReadonlyMap<string, FlagHandler> = new Map<string, FlagHandler>([
  ['--dir', 'dir'],
  ['--mon', 'mon'],
  ['-m', 'mon'],
  ['--tls-ca', 'tlsCa'],
  ['--keyring', 'keyring'],
  ['-k', 'keyring'],
  ['--name', 'name'],
  ['-n', 'name'],
  ['--protocol', 'protocol'],
  ['--format', 'format'],
  ['--connect-timeout', 'connectTimeout'],
])

/** Flags that `ceph`, `rados` and `rbd` accept before the command. After the command they may have another meaning. */
const earlyValueFlags: ReadonlyMap<string, FlagHandler> = new Map<string, FlagHandler>([
  ['-f', 'format'],
  ['-c', 'conf'],
  ['--conf', 'conf'],
  ['--id', 'id'],
  ['--user', 'id'],
  ['-W', 'channel'],
  ['--watch-channel', 'channel'],
  ['-i', 'in'],
  ['--in-file', 'in'],
  ['-o', 'out'],
  ['--out-file', 'out'],
  [
    '--cluster',
    (value) => {
      if (value !== 'ceph')
        throw new UsageError(
          '--cluster is not supported because clusters have no names; select a cluster with --dir DIR or --mon HOST:PORT',
        )
    },
  ],
  ['--admin-daemon', refuse("--admin-daemon is not supported because daemons have no admin sockets; use 'sepiola tell DAEMON COMMAND'")],
  ['--setuser', refuse('--setuser is not supported; run the command as the user who should own the files')],
  ['--setgroup', refuse('--setgroup is not supported; run the command with the group that should own the files')],
  ['--period', refuse("--period is not supported; use 'sepiola -w' to follow cluster events")],
])
const earlySwitches: ReadonlyMap<string, (found: GlobalFlagValues) => void> = new Map([
  ...['debug', 'info', 'sec', 'warn', 'error'].map(
    (level) => [`--watch-${level}`, (found: GlobalFlagValues) => void (found['level'] = level)] as const,
  ),
  ['-w', (found: GlobalFlagValues) => void (found['level'] ??= 'info')],
  ['--watch', (found: GlobalFlagValues) => void (found['level'] ??= 'info')],
  ['-s', (found: GlobalFlagValues) => void (found['status'] = 'yes')],
  ['--status', (found: GlobalFlagValues) => void (found['status'] = 'yes')],
  ['--verbose', (found: GlobalFlagValues) => void (found['verbose'] = 'yes')],
  ['--concise', (found: GlobalFlagValues) => void delete found['verbose']],
])

/** What a command's first word changes about the global flags. */
export interface GlobalFlagRules {
  /** It is one of Ceph's other programs. A flag directly after its name also counts as being before the command. */
  readonly isCephProgram?: boolean
  /** It works on Ceph, and accepts -c and --id anywhere, as Ceph's programs do. */
  readonly isCephClient?: boolean
  /** It does not connect through --conf, and refuses that flag after its name. All other commands accept it anywhere. */
  readonly refusesConf?: boolean
  /** Its arguments include another program's command line, so none of them is a global flag. */
  readonly runsProgram?: boolean
}

/** The early flags that are also global after the command, each with its condition. */
const lateFlags = new Map<string, (rules: GlobalFlagRules, next: string) => boolean | undefined>([
  ['--conf', ({ refusesConf }) => !refusesConf],
  ['-c', ({ isCephClient }) => isCephClient],
  ['--id', ({ isCephClient }) => isCephClient],
  ['-f', (_rules, next) => /^(plain|json|json-pretty)$/.test(next)],
])

/** All flags that are accepted before a command. Used for "did you mean" suggestions. */
export const globalFlags: readonly string[] = [...valueFlags.keys(), ...earlyValueFlags.keys(), ...earlySwitches.keys()]

/**
 * Extracts the global flags from a command line and keeps the order of the rest.
 * @throws UsageError.
 */
export function splitGlobals(
  argv: readonly string[],
  environment: NodeJS.ProcessEnv,
  rulesOf: (command: readonly string[]) => GlobalFlagRules,
): { globals: Globals; rest: string[] } {
  const rest: string[] = []
  const found: GlobalFlagValues = {}
  let help = false
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i] as string
    const rules = rulesOf(rest)
    if (word === '--' || rules.runsProgram) {
      rest.push(...argv.slice(i))
      break
    }
    const [flag, inline] = splitFlag(word)
    const handler = valueFlagAt(flag, rest, rules, argv[i + 1])
    const setSwitch = isEarly(word, rest, rules) ? earlySwitches.get(word) : undefined
    if (handler) storeValue(handler, flag, inline ?? argv[++i], found)
    else if (setSwitch) setSwitch(found)
    else if (word === '--help' || (word === '-h' && rest.length === 0)) help = true
    else rest.push(word)
  }
  return { globals: globalsOf(found, help, environment), rest: wordsOf(found, rest) }
}

/** Splits `--flag=value`. */
function splitFlag(word: string): [flag: string, value?: string] {
  const at = word.startsWith('--') ? word.indexOf('=') : -1
  return at < 0 ? [word] : [word.slice(0, at), word.slice(at + 1)]
}

const isProgram = (command: readonly string[], { isCephProgram = false }: GlobalFlagRules): boolean => command.length === 1 && isCephProgram
/** Whether a flag that follows these words counts as being before the command. */
const isEarly = (flag: string, command: readonly string[], rules: GlobalFlagRules): boolean =>
  command.length === 0 || (isProgram(command, rules) && flag !== '-s')

/** Returns the handler of a flag that is global and takes a value at this position: after the words of `command`, and before `next`. */
function valueFlagAt(flag: string, command: readonly string[], rules: GlobalFlagRules, next = ''): FlagHandler | undefined {
  // `fs mkdir -m MODE`, as in mkdir(1). A monitor address is never a bare number.
  if (flag === '-m' && command[0] === 'fs' && command.includes('mkdir') && /^\d+$/.test(next)) return undefined
  // In these programs -i is the client ID. In `ceph` it is an input file.
  if (flag === '-i' && isProgram(command, rules)) return 'id'
  if (isEarly(flag, command, rules) || lateFlags.get(flag)?.(rules, next)) return valueFlags.get(flag) ?? earlyValueFlags.get(flag)
  return valueFlags.get(flag)
}

function storeValue(handler: FlagHandler, flag: string, value: string | undefined, found: GlobalFlagValues): void {
  if (value === undefined || value === '') throw new UsageError(`${flag} requires a value`)
  if (typeof handler === 'string') found[handler] = value
  else handler(value, found)
}

/** Moves -i and -o after the command, and turns -s into the `status` command. */
function wordsOf(found: GlobalFlagValues, rest: readonly string[]): string[] {
  const files = ['in', 'out'].flatMap((which) => (found[which] === undefined ? [] : [`-${which[0]}`, found[which]]))
  return [...(found['status'] ? ['status'] : rest), ...files]
}

/** Describes --dir in the help of a command. */
export const DIR_FLAG = { value: 'D', isGlobal: true, help: 'the data directory (default: $SEPIOLA_DIR, or ./sepiola-data)' } as const

export const defaultDir = (environment: NodeJS.ProcessEnv): string => environment['SEPIOLA_DIR'] || './sepiola-data'

function globalsOf(found: GlobalFlagValues, help: boolean, environment: NodeJS.ProcessEnv): Globals {
  const format = found['format'] ?? 'plain'
  if (format !== 'plain' && format !== 'json' && format !== 'json-pretty')
    throw new UsageError(`invalid value '${format}' for --format: expected plain, json or json-pretty`)
  const { protocol } = found
  if (protocol !== undefined && protocol !== 'ceph' && protocol !== 'sepiola')
    throw new UsageError(`invalid value '${protocol}' for --protocol: expected ceph or sepiola`)
  const seconds = wholeNumber('--connect-timeout', found['connectTimeout'], 0, 0, 86_400)
  const watched = found['channel'] !== undefined || found['level'] !== undefined
  return {
    dir: dataDirectoryIn(found['dir'] ?? orImageServer(defaultDir(environment), environment)),
    isDirGiven: found['dir'] !== undefined,
    mon: found['mon'],
    keyring: found['keyring'],
    tlsCa: found['tlsCa'],
    name: found['name'] ?? (found['id'] === undefined ? 'client.admin' : `client.${found['id']}`),
    format,
    help,
    conf: found['conf'],
    protocol,
    connectTimeoutMs: seconds > 0 ? seconds * 1000 : undefined,
    verbose: found['verbose'] !== undefined,
    watch: watched ? { channel: found['channel'] ?? 'cluster', level: found['level'] ?? 'info' } : undefined,
  }
}

/** Parses a flag's value as an integer within a range. @throws UsageError. */
export function wholeNumber(flag: string, text: string | undefined, fallback: number, min: number, max: number): number {
  if (text === undefined) return fallback
  const n = Number(text)
  if (!/^\d+$/.test(text) || n < min || n > max)
    throw new UsageError(`invalid value '${text}' for ${flag}: expected an integer from ${min} to ${max}`)
  return n
}
