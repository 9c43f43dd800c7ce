// The arguments of `sepiola migrate`. The two locations select one of its two forms, and each form refuses the other's flags.
import { setMaxListeners } from 'node:events'
import { parseSize, SepiolaError } from '../../base/mod.ts'
import { countBuffers, limitBufferGarbage, limitYoungGeneration } from '../../env/node/heap.ts'
import { parseFlags, wholeNumber } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { remoteFlags } from '../common/remote-server.ts'
import { migrateUsage } from './help.ts'

/** With these, the process stays under 300 MiB. At 30 percent, large objects cost almost half as much CPU again. */
const HEAP_GROWING_PERCENT = 100
const YOUNG_GENERATION_BYTES = 24 << 20
const BUFFER_BYTES = 96 << 20

const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const
const COMMON = { rate: text, concurrency: text, 'dry-run': flag, compare: flag }
const OF_SERVERS = {
  users: text,
  owner: text,
  ...remoteFlags,
  recheck: flag,
  'keep-deleted': flag,
  'skip-acls': flag,
  'skip-checksums': flag,
  'trust-etags': flag,
  'trust-listing': flag,
  'allow-wider-access': flag,
}
const OF_CLUSTERS = { only: text, mount: text, 'from-name': text, 'to-name': text, 'skip-compare': flag }

/** @throws UsageError. */
export function parseArguments(argv: readonly string[], io: CliIo) {
  const { values, positionals } = parseFlags(argv, { ...COMMON, ...OF_SERVERS, ...OF_CLUSTERS }, { min: 2, max: 2, usage: migrateUsage })
  const [from, to] = positionals as [string, string]
  // A command that runs inside the dashboard must not use that program's files, variables or network.
  if (io.cutOff) throw new SepiolaError('EPERM', "'sepiola migrate' runs only on the command line")
  const isBetweenClusters = !positionals.some((word) => word.includes('://'))
  const foreign = Object.keys(isBetweenClusters ? OF_SERVERS : OF_CLUSTERS).find((name) => Object.hasOwn(values, name))
  if (foreign) throw new UsageError(`--${foreign} applies only ${isBetweenClusters ? 'with an S3 server' : 'between two clusters'}`)
  const [mode, other] = ['dry-run', 'compare', 'skip-compare'].filter((name) => Object.hasOwn(values, name))
  if (other) throw new UsageError(`--${mode} cannot be used with --${other}`)
  const bytesPerSecond = values.rate === undefined ? undefined : parseSize('--rate', values.rate, 'B')
  if (bytesPerSecond !== undefined && bytesPerSecond < 1024)
    throw new UsageError(`invalid value '${values.rate}' for --rate: expected at least 1K`)
  return { from, to, isBetweenClusters, values, bytesPerSecond, concurrency: wholeNumber('--concurrency', values.concurrency, 64, 1, 1024) }
}
export type Arguments = ReturnType<typeof parseArguments>

/** Prepares the process for many transfers in flight, each of which listens to the signal. */
export function limitMemory({ signal, ownsProcess }: CliIo): void {
  setMaxListeners(0, signal)
  if (!ownsProcess) return
  countBuffers(HEAP_GROWING_PERCENT)
  limitYoungGeneration(YOUNG_GENERATION_BYTES)
  limitBufferGarbage(BUFFER_BYTES)
}
