// The PaxosMessage codec. Decoding validates the peer's input, so the core sees only well-formed messages.

import type { pb } from '../../proto/mod.ts'
import { JUMBO_PADDING, ownCopy } from '../base/mod.ts'
import type { GrantAck, GuardReport, PaxosMessage, Versions } from './types.ts'

// These numbers are part of the wire format. Never reuse one.
const ops = {
  probe: 1,
  'probe-reply': 2,
  propose: 3,
  ack: 4,
  victory: 5,
  collect: 6,
  last: 7,
  begin: 8,
  accept: 9,
  commit: 10,
  share: 11,
  lease: 12,
  'lease-ack': 13,
  'sync-get': 14,
  'sync-chunk': 15,
  'sync-gone': 16,
  ping: 17,
  pong: 18,
} as const satisfies Record<PaxosMessage['op'], number>
const names = new Map<number, PaxosMessage['op']>(Object.entries(ops).map(([name, n]) => [n, name as PaxosMessage['op']]))

type Wire = pb.MonPaxos.$Properties

export function encodePaxos(m: PaxosMessage): Wire {
  const wire: Record<string, unknown> = { ...m, op: ops[m.op] }
  if ('have' in m) {
    wire['first'] = m.have.first
    wire['last'] = m.have.last
  }
  if ('guard' in m) {
    wire['guardReign'] = m.guard.reign
    wire['guardRemainingMs'] = m.guard.remainingMs
    wire['guardExact'] = m.guard.exact
  }
  if ('pending' in m && m.pending) {
    wire['pendingPn'] = m.pending.pn
    wire['pendingVersion'] = m.pending.version
    wire['pendingValue'] = m.pending.value
  }
  if ('isLarge' in m && m.isLarge) wire['value'] = JUMBO_PADDING
  delete wire['isLarge']
  delete wire['have']
  delete wire['guard']
  delete wire['pending']
  return wire as Wire
}

/** Returns undefined for an unknown or malformed message. */
export function decodePaxos(w: pb.MonPaxos): PaxosMessage | undefined {
  const op = names.get(w.op)
  const have: Versions = { first: w.first, last: w.last }
  const grant = { round: w.round, echo: w.echo, confirmed: w.confirmed }
  const ack: GrantAck = { round: w.round, stamp: w.stamp }
  const { epoch, pn, version, quorum, valuesFrom, cookie, chunk } = w
  const values = w.values.map(ownCopy)
  if (!Number.isSafeInteger(pn)) return undefined
  if (![w.echo, w.stamp, w.guardRemainingMs].every(Number.isFinite) || w.guardRemainingMs < 0) return undefined
  switch (op) {
    case 'probe':
    case undefined:
      return op && { op, epoch }
    case 'probe-reply':
      return { op, epoch, quorum, have, active: w.active, leads: w.leads }
    case 'ping':
    case 'pong':
      return { op, stamp: w.stamp, isLarge: w.value.length > 0, trusts: w.trusts, stalled: w.stalled, syncMs: w.syncMs }
    case 'propose':
      return { op, epoch, have, handicap: w.handicap }
    case 'ack':
      return { op, epoch, have, stamp: w.stamp }
    case 'victory':
      return { op, epoch, quorum }
    case 'collect':
      return { op, epoch, pn, have, ...grant }
    case 'last': {
      const pending = w.pendingPn > 0 ? { pn: w.pendingPn, version: w.pendingVersion, value: ownCopy(w.pendingValue) } : undefined
      const guard: GuardReport = { reign: w.guardReign, remainingMs: w.guardRemainingMs, exact: w.guardExact }
      return { op, epoch, pn, have, pending, valuesFrom, values, guard, ...ack }
    }
    case 'begin':
      return { op, epoch, pn, version, value: ownCopy(w.value), ...grant }
    case 'accept':
      return { op, epoch, pn, version, ...ack }
    case 'commit':
      return { op, epoch, pn, version, ...grant }
    case 'share':
      return { op, epoch, valuesFrom, values }
    case 'lease':
      return { op, epoch, version, ...grant }
    case 'lease-ack':
      return { op, epoch, ...ack }
    case 'sync-get':
      return { op, cookie, chunk }
    case 'sync-chunk': {
      const entries = w.entries.map(({ prefix, key, value }) => ({
        prefix: prefix ?? '',
        key: key ?? '',
        value: ownCopy(value ?? new Uint8Array(0)),
      }))
      return { op, cookie, chunk, end: w.end, entries, valuesFrom, values, have }
    }
    case 'sync-gone':
      return { op, cookie }
  }
}
