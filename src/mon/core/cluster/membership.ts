// Monitor membership changes: `mon add`, `mon remove`, and a new monitor's join request. Only one monitor changes at a time, and the
// current quorum must still be a majority afterwards. The exception is a cluster's second monitor, which must send its own request
// (src/mon/quorum/members.ts).

import type { pb } from '../../../../proto/mod.ts'
import { refusedFor } from '../../../base/causes.ts'
import { hostPort, parseMonHosts, SepiolaError, unlessMalformed } from '../../../base/mod.ts'
import { majorityOf } from '../../../paxos/mod.ts'
import { committed, textArg } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, DaemonReply, MonContext } from '../common/service.ts'
import { entryOf, type MonMapRecord, type Seat } from './mon-addresses.ts'

/** The rank must fit in the last two digits of a proposal number, and every monitor connects to every other. */
const MONITORS_MAX = 25
const NAME = /^[A-Za-z0-9_-]{1,64}$/
const SEAT = /^[0-9a-f]{16}$/

export interface MonMapChanges {
  /** The committed map. */
  readonly map: MonMapRecord
  /** True while the next map is pending. */
  readonly isChanging: boolean
  isRemoved(seat: Seat): boolean
  hasHad(name: string): boolean
  propose(next: MonMapRecord): void
}
type Entry = pb.MonInfo.$Properties
type Address = pb.Addr.$Properties | null | undefined

export const newSeat = (randomBytes: (length: number) => Uint8Array): string =>
  [...randomBytes(8)].map((byte) => byte.toString(16).padStart(2, '0')).join('')

export const addressText = (addr: Address): string => (addr?.host ? hostPort({ host: addr.host, port: addr.port ?? 0 }) : '')

/** Returns the next epoch with different members. A new monitor gets the last rank. After a removal, higher ranks shift down. */
export function withMembers(map: MonMapRecord, mons: readonly Entry[], modifiedMs: number): MonMapRecord {
  const epoch = map.epoch + 1
  return { ...map, epoch, membersEpoch: epoch, modifiedMs, mons: mons.map((mon, rank) => ({ ...mon, rank })) }
}

const invalid = (why: string): SepiolaError => new SepiolaError('EINVAL', why)
const busy = (why: string): SepiolaError => new SepiolaError('EBUSY', why)
const outOfQuorumText = ({ mons, quorum }: MonContext): string =>
  mons.flatMap(({ name }) => (quorum.includes(name) ? [] : `mon.${name}`)).join(', ')

/** @throws SepiolaError EBUSY, ENOSPC. */
function assertMayAdd(context: MonContext, asksItself: boolean): void {
  const { mons, quorum } = context
  if (mons.length >= MONITORS_MAX) throw new SepiolaError('ENOSPC', `a cluster can have at most ${MONITORS_MAX} monitors`)
  const needed = majorityOf(mons.length + 1)
  if (quorum.length >= needed || (mons.length === 1 && asksItself)) return
  throw busy(
    mons.length === 1
      ? "the only monitor would have no quorum until the second one runs: 'sepiola cluster add-mon' or 'sepiola join --mons 1' starts one that adds itself"
      : `${mons.length + 1} monitors need ${needed} for a quorum, and only ${quorum.join(',')} are in it: start or remove ${outOfQuorumText(context)} first`,
  )
}

/** @throws SepiolaError EINVAL, EBUSY. */
function assertMayRemove(name: string, context: MonContext): void {
  const { mons, quorum } = context
  if (mons.length === 1) throw refusedFor('last-monitor', invalid(`cannot remove mon.${name}: it is the last monitor`))
  const left = quorum.filter((one) => one !== name)
  const needed = majorityOf(mons.length - 1)
  if (left.length >= needed) return
  throw busy(
    `without mon.${name} a quorum needs ${needed} monitors, and only ${left.join(',')} would be in it: start or remove ${outOfQuorumText(context)} first`,
  )
}

/** @throws SepiolaError EBUSY. */
function propose(changes: MonMapChanges, next: MonMapRecord): void {
  if (changes.isChanging) throw busy('the monitors are being changed, which is done one at a time: try again')
  changes.propose(next)
}

/** @throws SepiolaError EEXIST. */
function assertAddressIsFree({ mons }: MonMapRecord, { name, addr }: Entry): void {
  const other = mons.find((mon) => mon.name !== name && addressText(mon.addr) === addressText(addr))
  if (other) throw new SepiolaError('EEXIST', `the address ${addressText(addr)} is already used by mon.${other.name}`)
}

function add(changes: MonMapChanges, entry: Entry, context: MonContext, asksItself: boolean): void {
  const { map } = changes
  if (!NAME.test(entry.name ?? '')) throw invalid(`invalid monitor name '${entry.name}': use 1 to 64 letters, digits, '-' and '_'`)
  const namesake = map.mons.find(({ name }) => name === entry.name)
  if (namesake) throw new SepiolaError('EEXIST', `mon.${entry.name} already exists, at ${addressText(namesake.addr)}`)
  assertAddressIsFree(map, entry)
  assertMayAdd(context, asksItself)
  propose(changes, withMembers(map, [...map.mons, entry], context.nowMs))
  context.clog('info', `adding mon.${entry.name} at ${addressText(entry.addr)}`)
}

/** Parses HOST:PORT, or Ceph's forms `v2:HOST:PORT/0` and `[v2:HOST:PORT,v1:HOST:PORT]`. @throws SepiolaError EINVAL. */
function addressOf(given: string): pb.Addr.$Properties {
  const bare = (/^\[v2:([^,]*)(?:,v1:.*)?\]$/.exec(given)?.[1] ?? given.replace(/^v2:/, '')).replace(/\/\d+$/, '')
  const addr = unlessMalformed(() => parseMonHosts([bare])[0])
  if (addr && /^[\w.:-]{1,253}$/.test(addr.host)) return { ...addr, nonce: 0 }
  throw invalid(`invalid monitor address '${given}': expected HOST:PORT`)
}

function text(request: CommandRequest, arg: string): string {
  const value = textArg(request, arg)
  if (!value) throw invalid(`missing required parameter ${arg}`)
  return value
}
const nameIn = (request: CommandRequest, arg: string): string => text(request, arg).replace(/^mon\./, '')

/** A membership change ends the leader's term, so its command often runs twice. Both runs return the same result. */
export function membershipCommands(changes: MonMapChanges): Command[] {
  const isThere = (name: string): boolean => changes.map.mons.some((mon) => mon.name === name)
  const addByHand = (request: CommandRequest, context: MonContext): CommandResult => {
    const [name, addr] = [nameIn(request, 'name'), addressOf(text(request, 'addr'))]
    if (!changes.map.mons.some((mon) => mon.name === name && addressText(mon.addr) === addressText(addr))) {
      add(changes, { name, addr, seat: newSeat(context.randomBytes) }, context, false)
    }
    return committed(`mon.${name} is in the monmap, at ${addressText(addr)}`)
  }
  const remove = (request: CommandRequest, context: MonContext): CommandResult => {
    const name = nameIn(request, 'name')
    if (!changes.hasHad(name)) return { rc: 0, outs: `mon.${name} does not exist or has already been removed`, out: '' }
    const left = changes.map.mons.filter((mon) => mon.name !== name)
    if (isThere(name)) {
      assertMayRemove(name, context)
      propose(changes, withMembers(changes.map, left, context.nowMs))
      context.clog('info', `removing mon.${name}`)
    }
    return committed(`mon.${name} has been removed, there ${left.length === 1 ? 'is 1 monitor' : `are ${left.length} monitors`}`)
  }
  const okToRemove = (request: CommandRequest, context: MonContext): CommandResult => {
    const name = nameIn(request, 'id')
    if (!isThere(name)) return { rc: 0, outs: `mon.${name} does not exist`, out: '' }
    assertMayRemove(name, context)
    return { rc: 0, outs: `safe to remove mon.${name}`, out: '' }
  }
  const okToAdd = (_request: CommandRequest, context: MonContext): CommandResult => {
    assertMayAdd(context, false)
    return { rc: 0, outs: 'adding a mon that is not yet online is safe', out: '' }
  }
  const commands: Command[] = [
    { prefix: 'mon add', description: 'add a monitor to the monmap', args: ['name', 'addr'], permission: 'rw', run: addByHand },
    {
      prefix: 'mon rm',
      description: 'remove a monitor permanently; the daemon exits and cannot be restarted',
      args: ['name'],
      permission: 'rw',
      run: remove,
    },
    { prefix: 'mon remove', description: "alias of 'mon rm'", args: ['name'], permission: 'rw', run: remove },
    {
      prefix: 'mon ok-to-rm',
      description: 'check whether removing a monitor would break the quorum',
      args: ['id'],
      permission: 'r',
      run: okToRemove,
    },
    {
      prefix: 'mon ok-to-add-offline',
      description: 'check whether adding a monitor and not starting it would break the quorum',
      args: [],
      permission: 'r',
      run: okToAdd,
    },
  ]
  return commands.map((command) => ({ ...command, countsQuorum: true }))
}

/** Handles a monitor's request for a seat. The monitor repeats the request until its own monmap has the seat at the right address. */
export function handleJoin(changes: MonMapChanges, name: string, { seat, addr, grpcAddr }: pb.MonJoin, context: MonContext): DaemonReply[] {
  const { map } = changes
  // A delayed request must not undo a removal.
  if (changes.isRemoved({ name, seat })) return []
  try {
    const at = { addr: addressOf(addressText(addr)), grpcAddr: grpcAddr && addressOf(addressText(grpcAddr)) }
    const known = entryOf(map, { name, seat })
    if (!known) {
      if (!SEAT.test(seat)) throw invalid(`mon.${name} cannot join: its store was not created for joining this cluster`)
      add(changes, { name, seat, ...at }, context, true)
    } else if (!isAt(known, at)) {
      assertAddressIsFree(map, { name, ...at })
      const mons = map.mons.map((mon) => (mon === known ? { ...mon, ...at } : mon))
      propose(changes, { ...map, epoch: map.epoch + 1, modifiedMs: context.nowMs, mons })
    }
    return []
  } catch (error) {
    if (!(error instanceof SepiolaError)) throw error
    return [{ type: 'MonRefusal', body: { why: error.message } }]
  }
}

export const isAt = (mon: Entry, at: { readonly addr: Address; readonly grpcAddr: Address }): boolean =>
  addressText(mon.addr) === addressText(at.addr) && addressText(mon.grpcAddr) === addressText(at.grpcAddr)
