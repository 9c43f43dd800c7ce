// Runs `sepiola bucket restore`: lists an earlier state, previews its restore, or restores it.
import { dirname, resolve } from 'node:path'
import { assertRunning, readLayout, s3Access } from '../../../../cluster/mod.ts'
import { processLog } from '../../../base/mod.ts'
import { shellWord } from '../../../base/text/shell-word.ts'
import { followS3Certificate } from '../../../datadir/s3-certificate.ts'
import { isOfServer } from '../../../datadir/server-folder.ts'
import { NO_PROXIES } from '../../../env/node/http/proxies.ts'
import { timeAndRandom } from '../../../env/node/mod.ts'
import { httpTransport, pinnedTo, S3Client } from '../../../s3/client/mod.ts'
import {
  type BucketAccess,
  CHANGES,
  checkVersioning,
  type KeyResult,
  PROBLEMS,
  pastKeys,
  previewRestore,
  type Root,
  restore,
  wasPresent,
} from '../../../s3/restore/mod.ts'
import type { Session } from '../../common/declaration.ts'
import { PARTIAL } from '../../common/exit-code.ts'
import { type CliIo, UsageError } from '../../common/io.ts'
import { pastTimeOf } from '../../common/past-time.ts'
import { REMOTE_FLAGS, remoteServer } from '../../common/remote-server.ts'
import type { RestoreFlags } from './flags.ts'
import { countsLine, KeyPrinter, LIMITS, pastLine, resultLine, WARNINGS } from './output.ts'

const EXCLUSIVE = [
  ['prefix', 'object'],
  ['list', 'confirm'],
  ['list', 'include-uncertain'],
] as const

const isoOf = (ms: number): string => new Date(ms).toISOString()

/** @throws UsageError. */
function checkFlags(flags: RestoreFlags, { globals }: Session): void {
  for (const [one, other] of EXCLUSIVE)
    if (flags[one] !== undefined && flags[other] !== undefined) throw new UsageError(`--${one} cannot be used with --${other}`)
  if (flags.object === '') throw new UsageError('--object must not be empty')
  if (globals.mon !== undefined)
    throw new UsageError("--mon cannot be used with 'bucket restore', which needs a gateway; use --dir or --endpoint")
  if (flags.endpoint !== undefined && globals.isDirGiven) throw new UsageError('--dir cannot be used with --endpoint')
  const remote = Object.keys(REMOTE_FLAGS).find((name) => name in flags)
  if (remote && flags.endpoint === undefined) throw new UsageError(`--${remote} requires --endpoint`)
}

async function openClient(flags: RestoreFlags, { globals: { dir }, io }: Session): Promise<S3Client> {
  if (flags.endpoint !== undefined) return new S3Client(timeAndRandom, await remoteServer(flags.endpoint, flags, io))
  const layout = readLayout(dir)
  await assertRunning(dir, layout)
  const { endpoint: url, region, accessKeyId: accessKey, secretAccessKey: secretKey } = s3Access(dir, layout)
  const certificate = followS3Certificate(dir, layout, processLog)?.().cert
  const transport = httpTransport(certificate ? pinnedTo(certificate) : {}, NO_PROXIES)
  return new S3Client(timeAndRandom, { url, region, accessKey, secretKey, requesterPays: true }, { transport })
}

/** Returns this command with other values for some flags. */
function commandWith(flags: RestoreFlags, { globals, io }: Session, changed: Readonly<Record<string, string | undefined>>): string {
  const folder = resolve(isOfServer(globals.dir) ? dirname(globals.dir) : globals.dir)
  const all = Object.entries({ dir: flags.endpoint === undefined ? folder : undefined, ...flags, ...changed })
  const words = all.flatMap(([name, value]) => {
    if (typeof value !== 'string') return value ? [`--${name}`] : []
    return value.startsWith('-') ? [`--${name}=${value}`] : [`--${name}`, value]
  })
  return [...(io.needsNpx ? ['npx'] : []), 'sepiola', 'bucket', 'restore', ...words].map(shellWord).join(' ')
}

async function list(access: BucketAccess, root: Root, atMs: number, io: CliIo): Promise<number> {
  const printer = new KeyPrinter(io)
  await checkVersioning(access)
  for await (const past of pastKeys(access, { root, atMs, nowMs: Date.now() })) if (wasPresent(past)) printer.key(past, pastLine(past))
  printer.end({ at: isoOf(atMs) }, [])
  return 0
}

async function previewOrRestore(access: BucketAccess, root: Root, atMs: number, flags: RestoreFlags, session: Session): Promise<number> {
  const { io } = session
  const { confirm } = flags
  const isPreview = confirm === undefined
  const printer = new KeyPrinter(io)
  const onKey = (result: KeyResult): void => printer.key(result, resultLine(result, isPreview))
  const run = { ...access, clock: timeAndRandom.clock, onKey }
  const request = { bucket: access.bucket, roots: [root], goal: { atMs }, includesUncertain: flags['include-uncertain'] === true }
  const summary = await (isPreview ? previewRestore(run, request) : restore(run, request, confirm))
  const { counts, bytes, warnings, previewId, undoMs } = summary
  const at = isoOf(atMs)
  const undoAt = undoMs === undefined ? undefined : isoOf(undoMs)
  const isPartial = !isPreview && PROBLEMS.some((problem) => counts[problem] > 0)
  const lines = [
    `${isPreview ? 'preview of' : isPartial ? 'incomplete restore to' : 'restored to'} ${at}: ${countsLine(summary, isPreview)}`,
    `note: ${LIMITS}`,
  ]
  if (isPreview && counts.uncertain > 0) lines.push('to restore the uncertain keys from the versions that remain, add --include-uncertain')
  if (isPreview && CHANGES.some((change) => counts[change] > 0))
    lines.push('nothing has changed yet; to restore, run:', `  ${commandWith(flags, session, { at, confirm: previewId })}`)
  if (undoAt) lines.push('to undo this, begin with:', `  ${commandWith(flags, session, { at: undoAt, confirm: undefined })}`)
  const fields = { at, counts, bytes, warnings, previewId, undoAt }
  printer.end(fields, lines)
  for (const warning of warnings) io.err(`warning: ${WARNINGS[warning]}`)
  return isPartial ? PARTIAL : 0
}

/** @returns the exit code. */
export async function runRestore(flags: RestoreFlags, session: Session): Promise<number> {
  checkFlags(flags, session)
  const atMs = pastTimeOf('at', flags.at)
  if (atMs > Date.now())
    throw new UsageError(`invalid value '${flags.at}' for --at: ${isoOf(atMs)} is in the future; a time without a zone is in UTC`)
  const root = { key: flags.object ?? flags.prefix ?? '', isPrefix: flags.object === undefined }
  const client = await openClient(flags, session)
  // The other commands name a tenant's bucket TENANT/BUCKET.
  const access = { client, bucket: flags.bucket.replace('/', ':'), signal: session.io.signal }
  try {
    return await (flags.list ? list(access, root, atMs, session.io) : previewOrRestore(access, root, atMs, flags, session))
  } finally {
    client.close()
  }
}
