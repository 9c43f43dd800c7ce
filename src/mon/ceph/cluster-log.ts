// Conversion of cluster log entries to and from Ceph's format. Ceph numbers the levels in the order of `logLevels`.
import { pb } from '../../../proto/mod.ts'
import { parseEntity } from '../../base/mod.ts'
import { EntityKind, type Input, msOf, timeOf, type Value } from '../../ceph/encoding/mod.ts'
import type { LOG } from '../../ceph/mod.ts'
import { logLevels } from '../core/cluster/log.ts'

/** Returns -1 for an unknown level. */
export const levelNumber = (name: string): number => (logLevels as readonly string[]).indexOf(name)

/** `mons` lists the monitors' names by rank. */
export function logForClient(log: pb.ClusterLog, leastLevel: number, mons: readonly string[]): Input<typeof LOG.front> {
  const entries = log.entries.map((entry) => {
    const { who, stampMs, seq, level, channel, text } = new pb.LogEntry(entry)
    const { type, id } = parseEntity(who) ?? { type: 'mon', id: '' }
    const kind = EntityKind[type]
    const number = type === 'mon' ? mons.indexOf(id) : Number(/^\d{1,15}$/.exec(id) ?? -1)
    return { kind, id, rank: { kind, number }, stamp: timeOf(stampMs), seq, level: levelNumber(level), text, channel }
  })
  return { version: log.lastSeq, entries: entries.filter(({ level }) => level >= leastLevel) }
}

export const logOfClient = ({ entries }: Value<typeof LOG.front>): pb.ClusterLog.$Properties => ({
  entries: entries.map(({ stamp, seq, level, channel, text }) => ({
    stampMs: msOf(stamp),
    seq,
    level: logLevels[level] ?? 'info',
    channel,
    text: text.toWellFormed(),
  })),
  lastSeq: entries.at(-1)?.seq ?? 0,
})
