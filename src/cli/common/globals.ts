// Global flags: every command takes them, wherever they stand, and some of them say where the cluster is.
import { parseArgs } from 'node:util'
import { nearestNames } from '../../base/text/suggestions.ts'
import { UsageError } from './io.ts'

export interface Globals {
  readonly dir: string
  readonly mon: string | undefined
  readonly keyring: string | undefined
  /** From --conf, in place of a keyring. */
  readonly key?: string | undefined
  /** The CA of a cluster that speaks TLS, with --mon. */
  readonly tlsCa: string | undefined
  readonly name: string
  readonly format: 'plain' | 'json' | 'json-pretty'
  readonly help: boolean
  /** A file that says where the cluster is; read by conf.ts. */
  readonly conf?: string | undefined
  /** How long to look for a monitor. */
  readonly connectTimeoutMs?: number | undefined
  /** What goes to the monitors is shown. */
  readonly verbose?: boolean
  /** Follow the cluster's log: this channel (* for all), from this level on. */
  readonly watch?: { readonly channel: string; readonly level: string } | undefined
}

type GlobalFlagValues = Record<string, string>
/** What to do with a value. */
type FlagHandler = string | ((value: string, found: GlobalFlagValues) => void)
const refuse = (sentence: string) => (): never => {
  throw new UsageError(sentence)
}

/** Wherever they stand. */
const valueFlags: ReadonlyMap<string, FlagHandler> = new Map<string, FlagHandler>([
  ['--dir', 'dir'],
  ['--mon', 'mon'],
  ['-m', 'mon'],
  ['--tls-ca', 'tlsCa'],
  ['--keyring', 'keyring'],
  ['-k', 'keyring'],
  ['--name', 'name'],
  ['-n', 'name'],
  ['--format', 'format'],
  ['--connect-timeout', 'connectTimeout'],
])

/** As `ceph`, `rados` and `rbd` take them before their command; behind it they may mean something else. */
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
        throw new UsageError('--cluster: clusters have no names here: --dir DIR names the one meant, or --mon its monitors')
    },
  ],
  ['--admin-daemon', refuse("--admin-daemon: daemons have no such sockets: 'sepiola tell DAEMON COMMAND' reaches them")],
  ['--setuser', refuse('--setuser: files belong to whoever runs the command')],
  ['--setgroup', refuse('--setgroup: files belong to whoever runs the command')],
  ['--period', refuse("--period: no command polls; 'sepiola -w' follows what happens")],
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
/** Ceph's other programs: an option behind their name stands before their command as well. */
const programs: ReadonlySet<string> = new Set(['rados', 'rbd', 'radosgw-admin'])

/** The options there are before a command, for "did you mean". */
export const globalFlags: readonly string[] = [...valueFlags.keys(), ...earlyValueFlags.keys(), ...earlySwitches.keys()]

/** Takes the global flags out of a command line; the rest stays in order. `-f json` means --format where the command has no -f of its own. @throws UsageError. */
export function takeGlobals(argv: readonly string[], environment: NodeJS.ProcessEnv): { globals: Globals; rest: string[] } {
  const rest: string[] = []
  const found: GlobalFlagValues = {}
  let help = false
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i] as string
    // Behind `test` stands another program's command line.
    if (word === '--' || rest[0] === 'test') {
      rest.push(...argv.slice(i))
      break
    }
    const [flag, inline] =
      word.startsWith('--') && word.includes('=')
        ? [word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)]
        : [word, undefined]
    const isOfProgram = rest.length === 1 && programs.has(rest[0] as string)
    const early = rest.length === 0 || (isOfProgram && flag !== '-s')
    // As in mkdir(1). No monitor's address is a bare number.
    const isMode = flag === '-m' && rest[0] === 'fs' && rest.includes('mkdir') && /^\d+$/.test(argv[i + 1] ?? '')
    const known =
      (isMode ? undefined : valueFlags.get(flag)) ??
      // There -i is the client, as of the daemons; of ceph it is a file.
      (isOfProgram && flag === '-i' ? 'id' : undefined) ??
      (early ? earlyValueFlags.get(flag) : undefined) ??
      (flag === '-f' && /^(plain|json|json-pretty)$/.test(argv[i + 1] ?? '') ? 'format' : undefined)
    const turn = early && inline === undefined ? earlySwitches.get(flag) : undefined
    if (known !== undefined) {
      const value = inline ?? argv[++i]
      if (value === undefined || value === '') throw new UsageError(`${flag} needs a value`)
      if (typeof known === 'string') found[known] = value
      else known(value, found)
    } else if (turn) turn(found)
    else if (word === '--help' || (word === '-h' && rest.length === 0)) help = true
    else rest.push(word)
  }
  return { globals: globalsOf(found, help, environment), rest: wordsOf(found, rest) }
}

/** Files of a command stand behind it; -s is a command by itself. */
function wordsOf(found: GlobalFlagValues, rest: readonly string[]): string[] {
  const files = ['in', 'out'].flatMap((which) => (found[which] === undefined ? [] : [`-${which[0]}`, found[which]]))
  return [...(found['status'] ? ['status'] : rest), ...files]
}

export const defaultDir = (environment: NodeJS.ProcessEnv): string => environment['SEPIOLA_DIR'] || './sepiola-data'

function globalsOf(found: GlobalFlagValues, help: boolean, environment: NodeJS.ProcessEnv): Globals {
  const format = found['format'] ?? 'plain'
  if (format !== 'plain' && format !== 'json' && format !== 'json-pretty')
    throw new UsageError(`--format takes plain, json or json-pretty, not '${format}'`)
  const seconds = wholeNumber('--connect-timeout', found['connectTimeout'], 0, 0, 86_400)
  const watched = found['channel'] !== undefined || found['level'] !== undefined
  return {
    dir: found['dir'] ?? defaultDir(environment),
    mon: found['mon'],
    keyring: found['keyring'],
    tlsCa: found['tlsCa'],
    name: found['name'] ?? (found['id'] === undefined ? 'client.admin' : `client.${found['id']}`),
    format,
    help,
    conf: found['conf'],
    connectTimeoutMs: seconds > 0 ? seconds * 1000 : undefined,
    verbose: found['verbose'] !== undefined,
    watch: watched ? { channel: found['channel'] ?? 'cluster', level: found['level'] ?? 'info' } : undefined,
  }
}

type FlagSpec = Record<string, { type: 'string' | 'boolean'; short?: string }>

/** node:util's parseArgs, its complaints as UsageError. */
export function parseFlags<S extends FlagSpec>(
  argv: readonly string[],
  options: S,
  positionals: { min: number; max: number; usage: string },
) {
  let parsed: ReturnType<typeof parseArgs<{ args: string[]; options: S; allowPositionals: true; strict: true }>>
  try {
    parsed = parseArgs({ args: [...argv], options, allowPositionals: true, strict: true })
  } catch (cause) {
    const said = (cause as Error).message.replace(/\. To specify.*$/s, '')
    const ambiguous = /^Option '(?:-\w, )?(-[\w-]+)(?: [^']*)?' argument is ambiguous/.exec(said)?.[1]
    if (ambiguous) throw new UsageError(`${ambiguous} needs a value; one that begins with a dash is written ${ambiguous}=-VALUE`)
    const unknown = /^Unknown option '(--[\w-]+)'/.exec(said)?.[1]
    const [near] = unknown
      ? nearestNames(
          [unknown],
          Object.keys(options).map((name) => `--${name}`),
        )
      : []
    throw new UsageError(near ? `${said}; did you mean '${near}'?` : `${said}; usage: ${positionals.usage}`)
  }
  const count = parsed.positionals.length
  if (count < positionals.min || count > positionals.max) {
    const extra = parsed.positionals[positionals.max]
    throw new UsageError(
      `${count < positionals.min ? 'an argument is missing' : `unexpected argument '${extra}'`}; usage: ${positionals.usage}`,
    )
  }
  return parsed
}

/** A whole number from a flag. @throws UsageError. */
export function wholeNumber(flag: string, text: string | undefined, fallback: number, min: number, max: number): number {
  if (text === undefined) return fallback
  const n = Number(text)
  if (!/^\d+$/.test(text) || n < min || n > max) throw new UsageError(`${flag} takes a whole number from ${min} to ${max}, not '${text}'`)
  return n
}
