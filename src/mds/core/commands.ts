// The admin commands of an MDS rank, in the JSON form of `ceph tell mds.NAME ...`.

import { LockRule, LockType, type pb } from '../../../proto/mod.ts'
import { mayCommandMds, negativeErrno, parseCommandJson, utf8 } from '../../base/mod.ts'
import type { Purge } from './background/purge.ts'
import type { Scrub } from './background/scrub.ts'
import { pathOf } from './clients/access.ts'
import type { Locks } from './clients/locks.ts'
import type { Sessions } from './clients/sessions.ts'
import type { Cache } from './metadata/cache.ts'
import { MdsError } from './metadata/errors.ts'
import type { Inode } from './metadata/inode.ts'
import type { Overlay } from './metadata/overlay.ts'
import type { Connection } from './runtime/effects.ts'
import type { PartHost } from './runtime/part-host.ts'
import type { WriteBack } from './runtime/write-back.ts'

export interface CommandsHost extends PartHost {
  readonly cache: Pick<Cache, 'peek' | 'size'>
  /** The descriptions of damaged records, each with the time when it was found. */
  readonly damages: ReadonlyMap<string, string>
  readonly locks: Pick<Locks, 'all'>
  readonly overlay: Pick<Overlay, 'size'>
  readonly purge: Pick<Purge, 'size'>
  readonly scrub: Pick<Scrub, 'abort' | 'pause' | 'report' | 'resume' | 'start'>
  readonly sessions: Pick<Sessions, 'all' | 'byId' | 'count' | 'evict' | 'evictions'>
  readonly stray: Inode
  readonly writeBack: Pick<WriteBack, 'flush'>
}

type Reply = (rc: number, outs: string, out?: unknown) => void
type Command = (core: CommandsHost, args: Readonly<Record<string, unknown>>, reply: Reply) => void

const LOCKS_LISTED_MAX = 10_000

const ofSessions: Readonly<Record<'ls' | 'evict', Command>> = {
  ls: (core, _args, reply) => {
    const listed = [...core.sessions.all].filter((s) => !core.sessions.evictions.isFenced(s))
    const sessions = listed.map((s) => ({
      id: s.id,
      ...(s.ceph && { global_id: s.ceph.globalId }),
      entity: s.peer,
      inst: s.radosAddr,
      state: s.state,
      num_caps: s.caps.size,
      requests_in_flight: s.requests.size,
      completed_requests: s.completed.size,
      client_metadata: s.metadata,
    }))
    reply(0, '', sessions)
  },
  evict: (core, args, reply) => {
    const session = core.sessions.byId(Number(args['id']))
    if (!session) {
      reply(negativeErrno('ENOENT'), `session ${String(args['id'])} does not exist`)
      return
    }
    core.sessions.evict(session, 'requested by an administrator')
    reply(0, `session ${session.id} is being evicted`)
  },
}
const ofScrub =
  (verb: 'pause' | 'resume' | 'abort'): Command =>
  (core, _args, reply) =>
    reply(0, core.scrub[verb]() ? '' : 'no scrub is running', { return_code: 0 })
const commands: Readonly<Record<string, Command>> = {
  'session ls': ofSessions.ls,
  'client ls': ofSessions.ls,
  'session evict': ofSessions.evict,
  'client evict': ofSessions.evict,
  'cache status': (core, _args, reply) => reply(0, '', status(core)),
  'flush journal': (core, _args, reply) => core.writeBack.flush(() => reply(0, '', { message: '', return_code: 0 })),
  'scrub start': (core, args, reply) => {
    const path = String(args['path'] ?? '/')
    const recursive = [args['scrubops'] ?? args['recursive']].flat().some((op) => op === true || op === 'recursive')
    try {
      core.scrub.start(path, recursive, (report) => {
        if (args['wait'] === true) reply(report.errors.length === 0 ? 0 : negativeErrno('EIO'), '', report)
      })
      if (args['wait'] !== true) reply(0, '', { return_code: 0, mode: 'asynchronous' })
    } catch (thrown) {
      if (!(thrown instanceof MdsError)) throw thrown
      reply(negativeErrno(thrown.code), thrown.text)
    }
  },
  'scrub status': (core, _args, reply) => reply(0, '', core.scrub.report ?? { status: 'no active scrubs running' }),
  'scrub pause': ofScrub('pause'),
  'scrub resume': ofScrub('resume'),
  'scrub abort': ofScrub('abort'),
  'damage ls': (core, _args, reply) =>
    reply(
      0,
      '',
      [...core.damages].map(([what, since]) => ({ damage_type: 'metadata', what, since })),
    ),
  'dump locks': (core, _args, reply) => {
    const locks = [...core.locks.all()].slice(0, LOCKS_LISTED_MAX).map(({ inode, lock, isHeld }) => ({
      ino: inode.ino,
      path: pathOf(inode)
        ?.map((name) => `/${name}`)
        .join(''),
      client: lock.clientId,
      rule: lock.rule === LockRule.flock ? 'flock' : 'fcntl',
      type: lock.type === LockType.shared ? 'shared' : 'exclusive',
      start: lock.start,
      length: lock.length,
      state: isHeld ? 'held' : 'waiting',
    }))
    reply(0, '', locks)
  },
  'dump inode': (core, args, reply) => {
    const inode = core.cache.peek(Number(args['number']))
    if (!inode) {
      reply(negativeErrno('ENOENT'), `inode ${String(args['number'])} is not in the cache`)
      return
    }
    const caps = [...inode.caps.values()].map(({ client, issued, pending, wanted, seq }) => ({ client, issued, pending, wanted, seq }))
    reply(0, '', { ...inode.data, xattrs: inode.data.xattrs.map(({ key }) => key), caps, path: `/${pathOf(inode)?.join('/') ?? ''}` })
  },
}
/** The commands that only an MDS with a rank accepts. */
export const rankCommands: readonly string[] = Object.keys(commands)
const status = (core: CommandsHost): object => ({
  state: core.state,
  inodes: core.cache.size,
  dirty_keys: core.overlay.size,
  purge_queue: core.purge.size,
  strays: core.stray.data.files,
  sessions: core.sessions.count,
  last_event: core.seq,
  durable_event: core.durable,
})
export function runCommand(core: CommandsHost, connection: Connection, { tid, cmd }: pb.MdsCommand): void {
  const reply: Reply = (rc, outs, out) => {
    const data = out === undefined ? undefined : utf8(JSON.stringify(out))
    core.emit({
      type: 'send',
      connection: connection.id,
      message: { type: 'MdsCommandReply', body: { tid, rc, outs }, ...(data ? { data } : {}) },
    })
  }
  if (!mayCommandMds(connection.caps)) {
    reply(negativeErrno('EACCES'), `permission denied: the mds caps of ${connection.peer} do not allow admin commands`)
    return
  }
  let args: Record<string, unknown>
  try {
    args = parseCommandJson(cmd)
  } catch (error) {
    reply(negativeErrno('EINVAL'), (error as Error).message)
    return
  }
  const prefix = String(args['prefix'])
  const command = Object.hasOwn(commands, prefix) ? commands[prefix] : undefined
  if (!command) {
    reply(negativeErrno('EINVAL'), `unknown command '${prefix}'`)
    return
  }
  command(core, args, reply)
}
