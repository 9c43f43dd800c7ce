// `rados listwatchers|watch|notify|lock ...`: the commands for watch/notify and advisory locks.

import { nameBytes, stamp } from '../../base/mod.ts'
import { type IoCtx, type LockOptions, type NotifyAnswer, RadosError } from '../../librados/mod.ts'
import { cookieText } from '../../librados/objecter/cookies.ts'
import { lockEncodingOf } from '../../librados/pool/locks.ts'
import type { FlagValues } from '../common/declaration.ts'
import { wholeNumber } from '../common/globals.ts'
import { payloadText } from '../common/hex.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { json, jsonInteger } from '../common/text.ts'
import { watchObject } from '../common/watch-object.ts'
import { OBJ, poolCommand } from './command.ts'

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

const LOCK = 'the lock name'
const LOCK_FLAGS = {
  'lock-type': { value: 'exclusive|shared', help: 'the lock type (default: exclusive)' },
  'lock-cookie': { value: 'C', help: 'a string that distinguishes the locks of one client' },
  'lock-tag': { value: 'T', help: 'a tag that all holders of a shared lock must use' },
  'lock-description': { value: 'D', help: "a description that 'lock info' shows" },
  'lock-duration': { value: 'SECONDS', help: 'release the lock automatically after this many seconds' },
}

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
async function lockGet(io: IoCtx, oid: string, name: string, flags: FlagValues<typeof LOCK_FLAGS>): Promise<void> {
  const type = flags['lock-type'] || 'exclusive'
  if (type !== 'exclusive' && type !== 'shared')
    throw new UsageError(`invalid value '${type}' for --lock-type: expected exclusive or shared`)
  const seconds = wholeNumber('--lock-duration', flags['lock-duration'], 0, 0, 1_000_000_000)
  const options: LockOptions = {
    cookie: flags['lock-cookie'] ?? '',
    tag: flags['lock-tag'] ?? '',
    description: flags['lock-description'] ?? '',
    durationMs: seconds * 1000,
  }
  await (type === 'exclusive' ? io.lockExclusive(oid, name, options) : io.lockShared(oid, name, options))
}
/** `locker` is a client name or an instance address. */
async function lockBreak(io: IoCtx, oid: string, name: string, locker: string, flags: FlagValues<typeof LOCK_FLAGS>): Promise<void> {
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

export const COORDINATION_COMMANDS = [
  poolCommand({
    name: 'listwatchers',
    summary: 'Lists the clients that watch an object.',
    arguments: { OBJ },
    run: ({ pool, args: [oid = ''], io }) => listWatchers(pool, oid, io),
  }),
  poolCommand({
    name: 'watch',
    summary: 'Watches an object and prints each notification until you press Ctrl-C.',
    arguments: { OBJ },
    run: ({ pool, args: [oid = ''], io }) => watchObject(pool, oid, io),
  }),
  poolCommand({
    name: 'notify',
    summary: 'Sends a notification to the watchers of an object and prints their replies.',
    arguments: { OBJ, MESSAGE: 'the text of the notification' },
    run: ({ pool, args: [oid = '', message = ''], io }) => notify(pool, oid, message, io),
  }),
  poolCommand({
    name: 'lock list',
    summary: 'Lists the advisory locks on an object.',
    arguments: { OBJ },
    run: ({ pool, args: [oid = ''], io }) => lockList(pool, oid, io),
  }),
  poolCommand({
    name: 'lock info',
    summary: 'Shows the holders of a lock.',
    arguments: { OBJ, LOCK },
    run: ({ pool, args: [oid = '', name = ''], io }) => lockInfo(pool, oid, name, io),
  }),
  poolCommand({
    name: 'lock get',
    summary: 'Acquires an advisory lock.',
    arguments: { OBJ, LOCK },
    flags: LOCK_FLAGS,
    run: ({ pool, args: [oid = '', name = ''], flags }) => lockGet(pool, oid, name, flags),
  }),
  poolCommand({
    name: 'lock break',
    summary: 'Breaks a lock that another client holds.',
    arguments: { OBJ, LOCK, LOCKER: "the lock holder as shown by 'lock info', such as client.4123" },
    flags: { 'lock-cookie': LOCK_FLAGS['lock-cookie'] },
    run: ({ pool, args: [oid = '', name = '', locker = ''], flags }) => lockBreak(pool, oid, name, locker, flags),
  }),
]
