// The command line of `sepiola server`: MinIO's flags, and the flags of `up` that apply to a server.
import { parseFlags } from '../common/globals.ts'
import { UsageError } from '../common/io.ts'
import { machineFlags, withBareValues } from '../lifecycle/up.ts'
import { serverUsage } from './help.ts'
import type { Variable } from './variables.ts'

const { osds, mds, memory, option, host, machine, tls } = machineFlags
const flags = {
  address: { type: 'string' },
  'console-address': { type: 'string' },
  'certs-dir': { type: 'string', short: 'S' },
  setup: { type: 'string' },
  quiet: { type: 'boolean' },
  json: { type: 'boolean' },
  anonymous: { type: 'boolean' },
  's3-any-credentials': { type: 'string' },
  osds,
  mds,
  memory,
  option,
  host,
  machine,
  tls,
  'no-tls': machineFlags['no-tls'],
  'port-base': machineFlags['port-base'],
} as const

const UNSUPPORTED: ReadonlyMap<string, string> = new Map([
  ['--config', 'use flags and variables instead'],
  ['--config-dir', 'use --certs-dir for the certificates'],
  ['--memlimit', 'use --memory'],
  ['--ftp', 'objects are served only through S3 and Swift'],
  ['--sftp', 'objects are served only through S3 and Swift'],
])

/** Node's parser takes quadratic time in the number of arguments. */
const ARGUMENTS_MAX = 1000

export type ServerArguments = ReturnType<typeof parseFlags<typeof flags>>

/** @throws UsageError. */
export function parseServerArguments(argv: readonly string[]): ServerArguments {
  if (argv.length > ARGUMENTS_MAX) throw new UsageError(`too many arguments: 'sepiola server' accepts at most ${ARGUMENTS_MAX}`)
  // Go programs also accept long flags with one dash.
  const words = argv.map((word) => (/^-[a-z][a-z-]+(=|$)/.test(word) ? `-${word}` : word))
  for (const [flag = ''] of words.map((word) => word.split('='))) {
    if (UNSUPPORTED.has(flag)) throw new UsageError(`${flag} is not supported: ${UNSUPPORTED.get(flag)}`)
  }
  const usage = `${serverUsage}; 'sepiola help server' lists the options`
  return parseFlags(withBareValues(words), flags, { min: 0, max: Number.POSITIVE_INFINITY, usage })
}

/** Returns the only DIR. @throws UsageError for none, and for MinIO's lists of drives and nodes. */
export function folderOf(volumes: readonly string[]): string {
  const [first = ''] = volumes
  if (first === '') throw new UsageError(`missing argument; usage: ${serverUsage}`)
  if (volumes.length > 1 || /\{\w+\.\.\.\w+\}|^https?:\/\//.test(first))
    throw new UsageError(
      `cannot serve '${volumes.join(' ')}': give one local folder. Versioning and object locks need no second drive. Add disks with 'sepiola cluster add-osd', and machines with 'sepiola cluster open'`,
    )
  return first
}

export interface ListenAddress {
  /** Undefined if the address has only a port. */
  readonly host: string | undefined
  readonly port: number
}

export const DEFAULT_ADDRESS: ListenAddress = { host: undefined, port: 9000 }

/** Parses HOST:PORT, [IPV6]:PORT or :PORT. @throws UsageError. */
export function listenAddress({ name, value }: Variable): ListenAddress {
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:[\]]*)):(\d{1,5})$/.exec(value) ?? []
  if (port === undefined || Number(port) > 65_535)
    throw new UsageError(`invalid value '${value}' for ${name}: expected HOST:PORT or :PORT, as in 127.0.0.1:9000`)
  return { host: bracketed ?? (plain || undefined), port: Number(port) }
}
