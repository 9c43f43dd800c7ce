// `rados listwatchers|watch|notify|lock ...`: the commands for watch/notify and advisory locks.
import { nameBytes, stamp } from '../../base/mod.ts'
import { type IoCtx, type LockOptions, type NotifyAnswer, RadosError } from '../../librados/mod.ts'
import { cookieText } from '../../librados/objecter/cookies.ts'
import { lockEncodingOf } from '../../librados/pool/locks.ts'
import { wholeNumber } from '../common/globals.ts'
import { payloadText } from '../common/hex.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { json, jsonInteger } from '../common/text.ts'
import { watchObject } from '../common/watch-object.ts'
import { type Flags, textFlag, type Verb } from './verb.ts'

async function listWatchers(io: IoCtx, oid: string, cli: CliIo): Promise<void> {
  const watchers = await io.listWatchers(oid)
  if (cli.format === 'plain') {
    for (const one of watchers) cli.out(`watcher=${one.addr} ${one.client} cookie=${cookieText(one)}\n`)
  } else
    json(
      cli,
      watchers.map((one) => ({ addr: one.addr, client: one.client, cookie: jsonInteger(cookieText(one)) })),
    )
}

async function notify(io: IoCtx, oid: string, message: string, cli: CliIo): Promise<void> {
  const { acks, timeouts } = await io.notify(oid, nameBytes(message), { signal: cli.signal })
  const watcher = (one: NotifyAnswer): string => `${[one.client, one.addr].filter(Boolean).join(' ')} cookie ${cookieText(one)}`
  for (const ack of acks) cli.out(`reply ${watcher(ack)} : ${ack.payload.length} bytes\n${payloadText(ack.payload)}`)
  for (const late of timeouts) cli.out(`timeout ${watcher(late)}\n`)
  if (timeouts.length > 0) throw new RadosError('ETIMEDOUT', `${timeouts.length} of the watchers did not reply before the timeout`)
}

// --- locks ---
async function lockList(io: IoCtx, oid: string, cli: CliIo): Promise<void> {
  const [bytes] = await io.operateRead(oid, (op) => op.exec('lock', 'list_locks'))
  const names = lockEncodingOf(io.client).readNames(bytes)
  json(cli, { objname: oid, locks: names.map((name) => ({ name })) })
}
async function lockInfo(io: IoCtx, oid: string, name: string, cli: CliIo): Promise<void> {
  const { type, tag, lockers } = await io.lockInfo(oid, name)
  const rows = lockers.map(({ client, addr, cookie, description, expiresMs }) => ({
    name: client,
    cookie,
    description,
    expiration: expiresMs === 0 ? '0.000000' : stamp(expiresMs),
    addr,
  }))
  json(cli, { name, type, tag, lockers: rows })
}
async function lockGet(io: IoCtx, oid: string, name: string, flags: Flags): Promise<void> {
  const type = textFlag(flags, 'lock-type') || 'exclusive'
  if (type !== 'exclusive' && type !== 'shared')
    throw new UsageError(`invalid value '${type}' for --lock-type: expected exclusive or shared`)
  const seconds = wholeNumber('--lock-duration', flags['lock-duration'] as string | undefined, 0, 0, 1_000_000_000)
  const options: LockOptions = {
    cookie: textFlag(flags, 'lock-cookie') ?? '',
    tag: textFlag(flags, 'lock-tag') ?? '',
    description: textFlag(flags, 'lock-description') ?? '',
    durationMs: seconds * 1000,
  }
  await (type === 'exclusive' ? io.lockExclusive(oid, name, options) : io.lockShared(oid, name, options))
}
/** `locker` is a client name or an instance address. */
async function lockBreak(io: IoCtx, oid: string, name: string, locker: string, flags: Flags): Promise<void> {
  const { lockers } = await io.lockInfo(oid, name)
  const meant = lockers.filter(
    ({ client, addr, cookie }) =>
      (client === locker || addr === locker) && (flags['lock-cookie'] === undefined || cookie === flags['lock-cookie']),
  )
  if (meant.length === 0) throw new RadosError('ENOENT', `${locker} does not hold lock '${name}' on ${io.poolName}/${oid}`)
  if (meant.length > 1) {
    const names = meant.map(({ addr, cookie }) => `${addr} (cookie '${cookie}')`).join(', ')
    throw new RadosError(
      'EINVAL',
      `${locker} holds lock '${name}' more than once; select one holder by its address or with --lock-cookie: ${names}`,
    )
  }
  for (const one of meant) await io.breakLock(oid, name, one)
}

async function lock(io: IoCtx, args: readonly string[], cli: CliIo, flags: Flags): Promise<void> {
  const [what = '', oid = '', name = '', locker = ''] = args
  const counts: Readonly<Record<string, number>> = { list: 2, info: 3, get: 3, break: 4 }
  if (counts[what] !== args.length)
    throw new UsageError("rados lock expects 'list OBJ', 'info OBJ LOCK', 'get OBJ LOCK' or 'break OBJ LOCK LOCKER'")
  if (what === 'list') await lockList(io, oid, cli)
  else if (what === 'info') await lockInfo(io, oid, name, cli)
  else if (what === 'get') await lockGet(io, oid, name, flags)
  else await lockBreak(io, oid, name, locker, flags)
}

export const coordinationVerbs: Readonly<Record<string, Verb>> = {
  listwatchers: { args: [1, 1], run: (io, [oid = ''], cli) => listWatchers(io, oid, cli) },
  watch: { args: [1, 1], run: (io, [oid = ''], cli) => watchObject(io, oid, cli) },
  notify: { args: [2, 2], run: (io, [oid = '', message = ''], cli) => notify(io, oid, message, cli) },
  lock: { args: [2, 4], run: lock },
}
