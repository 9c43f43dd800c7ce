// `sepiola migrate`: reads the flags and the server's key, runs the migration, and prints what it left behind and its totals.
import { setMaxListeners } from 'node:events'
import { SepiolaError } from '../../base/mod.ts'
import { hasCluster, readLayout } from '../../datadir/layout.ts'
import { countBuffers, limitBufferGarbage, limitYoungGeneration } from '../../env/node/heap.ts'
import { createNodeEnv } from '../../env/node/mod.ts'
import { type LeftBehind, type Migration, migrate, parseLocations, Report, readIdentities, type Totals } from '../../migrate/mod.ts'
import { type Globals, parseFlags, wholeNumber } from '../common/globals.ts'
import { type CliIo, type Connect, UsageError } from '../common/io.ts'
import { remoteServer } from '../common/remote-server.ts'
import { parseSize } from '../common/sizes.ts'
import { bytesText } from '../common/text.ts'
import { migrateUsage } from './help.ts'

const LEFT_BEHIND = 3
const PROGRESS_MS = 500
/** With these, the process stays under 300 MiB. At 30 percent, large objects cost almost half as much CPU again. */
const HEAP_GROWING_PERCENT = 100
const YOUNG_GENERATION_BYTES = 24 << 20
const BUFFER_BYTES = 96 << 20

const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const
const flags = {
  ...{ users: text, owner: text, rate: text, concurrency: text, region: text, ca: text },
  ...{ 'dry-run': flag, compare: flag, recheck: flag, 'keep-deleted': flag, 'skip-acls': flag, 'trust-etags': flag },
}

/** A key or a server's message must not control the terminal. */
const printable = (line: string): string => line.replace(/\p{Cc}/gu, (c) => `\\x${c.charCodeAt(0).toString(16).padStart(2, '0')}`)
const counted = (count: number, noun: string, plural = `${noun}s`): string => `${count} ${count === 1 ? noun : plural}`

function summaryOf(totals: Totals, mode: Migration['mode']): string[] {
  const { buckets, identities, settings, copied, bytes, deleted, updated, equal, leftBehind } = totals
  const [copy, remove, update] = mode === 'plan' ? ['would copy', 'would delete', 'would update'] : ['copied', 'deleted', 'updated']
  const what = `${counted(copied, 'version')} (${bytesText(bytes)}), ${counted(settings, 'setting')} and ${counted(identities, 'identity', 'identities')}`
  return [
    mode !== 'compare' && `${copy} ${what}`,
    deleted > 0 && `${remove} ${counted(deleted, 'version')} that the source no longer has`,
    updated > 0 && `${update} the tags, locks or ACLs of ${counted(updated, 'version')}`,
    `compared ${counted(buckets, 'bucket')}: ${counted(equal, 'version is', 'versions are')} equal`,
    leftBehind > 0 ? `left behind: ${counted(leftBehind, 'item')}` : 'left behind: nothing',
  ].filter((line) => line !== false)
}

/** Prints each item when it is found, because there can be millions. In JSON, the list is the first field of one document. */
function printer(io: CliIo) {
  const notes: string[] = []
  let items = 0
  const line = (words: string): void => {
    if (io.interactive) io.progress('')
    io.out(`${printable(words)}\n`)
  }
  const separator = (): string => (items++ === 0 ? '{"left_behind":[\n' : ',\n')
  return {
    leftBehind({ kind, name, versionId, reason }: LeftBehind): void {
      if (io.format !== 'plain') io.out(separator() + JSON.stringify({ kind, name, version_id: versionId, reason }))
      else line(`left behind: ${name}${versionId === undefined || versionId === 'null' ? '' : ` (version ${versionId})`}: ${reason}`)
    },
    note: (words: string): void => void (io.format === 'plain' ? line(`note: ${words}`) : notes.push(words)),
    end(totals: Totals, mode: Migration['mode'], isFinished: boolean): void {
      const { leftBehind: _, ...counts } = totals
      const rest = JSON.stringify({ notes, dry_run: mode === 'plan', finished: isFinished, ...counts }).slice(1)
      if (io.format !== 'plain') io.out(`${items === 0 ? '{"left_behind":[' : '\n'}],${rest}\n`)
      else if (isFinished) for (const words of summaryOf(totals, mode)) line(words)
    },
  }
}

/** The timer also keeps the process alive while the migration waits for a retry or for its rate limit. */
function showProgress(io: CliIo, report: Report): Disposable {
  let [last, startedMs] = [report.progress, performance.now()]
  const timer = setInterval(() => {
    if (last !== report.progress) [last, startedMs] = [report.progress, performance.now() - PROGRESS_MS]
    const rate = bytesText(Math.round((1000 * last.bytes) / (performance.now() - startedMs)))
    const amount = last.bytes > 0 ? `, ${bytesText(last.bytes)}, ${rate}/s` : ''
    if (io.interactive)
      io.progress(printable(`${last.step}${last.versions + last.bytes > 0 ? `: ${counted(last.versions, 'version')}` : ''}${amount}`))
  }, PROGRESS_MS)
  return {
    [Symbol.dispose]() {
      clearInterval(timer)
      if (io.interactive) io.progress('')
    },
  }
}

export async function runMigrate(argv: readonly string[], { dir, mon }: Globals, io: CliIo, connect: Connect): Promise<number> {
  const { values, positionals } = parseFlags(argv, flags, { min: 2, max: 2, usage: migrateUsage })
  const { from, to, url } = parseLocations(positionals[0] as string, positionals[1] as string)
  if (values['dry-run'] && values.compare) throw new UsageError('--dry-run cannot be used with --compare')
  for (const name of ['users', 'owner'] as const)
    if (values[name] !== undefined && to.kind !== 'cluster') throw new UsageError(`--${name} applies only if TO is this cluster`)
  const bytesPerSecond = values.rate === undefined ? undefined : parseSize('--rate', values.rate, 'B')
  if (bytesPerSecond !== undefined && bytesPerSecond < 1024)
    throw new UsageError(`invalid value '${values.rate}' for --rate: expected at least 1K`)
  const concurrency = wholeNumber('--concurrency', values.concurrency, 64, 1, 1024)
  // A command that runs inside the dashboard must not use that program's variables or network.
  if (io.cutOff) throw new SepiolaError('EPERM', "'sepiola migrate' runs only on the command line")
  const server = await remoteServer(url, values, io)
  const identities = values.users === undefined ? undefined : readIdentities(await io.readFile(values.users))
  const mode = values['dry-run'] ? 'plan' : values.compare ? 'compare' : 'copy'
  const rados = await connect()
  const output = printer(io)
  const report = new Report(output)
  let isFinished = false
  // Every request in flight listens to it.
  setMaxListeners(0, io.signal)
  countBuffers(HEAP_GROWING_PERCENT)
  limitYoungGeneration(YOUNG_GENERATION_BYTES)
  limitBufferGarbage(BUFFER_BYTES)
  try {
    using _progress = showProgress(io, report)
    await migrate({
      ...{ rados, server, from, to, mode, concurrency, bytesPerSecond, identities, report },
      env: createNodeEnv(),
      webhooks: mon === undefined && hasCluster(dir) ? readLayout(dir).s3.webhooks : undefined,
      owner: values.owner,
      recheck: values.recheck,
      keepDeleted: values['keep-deleted'],
      skipAcls: values['skip-acls'],
      trustEtags: values['trust-etags'],
      signal: io.signal,
    })
    isFinished = true
  } finally {
    output.end(report.totals, mode, isFinished)
  }
  return report.totals.leftBehind > 0 ? LEFT_BEHIND : 0
}
