// The `rbd trash purge schedule` commands. The manager keeps and runs the schedules.

import { ask, execute } from '../../base/commands/ask.ts'
import type { PurgeInterval } from '../../base/commands/replies.ts'
import { json, table } from '../common/text.ts'
import { rbdCommand } from './command.ts'
import { DEFAULT_POOL } from './spec.ts'

const INTERVAL = 'a number of days, hours or minutes, such as 1d, 6h or 30m'
const START = 'the time of day from which the interval counts, such as 02:30 (UTC) or 02:30+01:00'
const LEVEL_FLAGS = {
  pool: { short: 'p', value: 'POOL', help: 'the pool (default: all RBD pools)' },
  namespace: { value: 'NAMESPACE', help: 'a namespace of the pool (default: all of its namespaces)' },
}

interface Level {
  readonly pool?: string | undefined
  readonly namespace?: string | undefined
}

const levelSpec = ({ pool, namespace }: Level): string =>
  namespace !== undefined ? `${pool ?? DEFAULT_POOL}/${namespace}/` : pool === undefined ? '' : `${pool}/`

const scheduleAdd = rbdCommand({
  name: 'trash purge schedule add',
  summary: 'Purges the trash at an interval, in one pool or namespace or in all of them.',
  arguments: { INTERVAL, '[START]': START },
  minArguments: 1,
  flags: LEVEL_FLAGS,
  async run({ args, flags, io, connect }) {
    const command = { prefix: 'rbd trash purge schedule add', level_spec: levelSpec(flags), interval: args[0], start_time: args[1] }
    await execute(await connect(), command, { signal: io.signal })
    return 0
  },
})

const scheduleRemove = rbdCommand({
  name: 'trash purge schedule rm',
  aliases: ['trash purge schedule remove'],
  summary: 'Removes an interval from a purge schedule, or the whole schedule.',
  arguments: { '[INTERVAL]': INTERVAL, '[START]': START },
  flags: LEVEL_FLAGS,
  async run({ args, flags, io, connect }) {
    const command = { prefix: 'rbd trash purge schedule remove', level_spec: levelSpec(flags), interval: args[0], start_time: args[1] }
    await execute(await connect(), command, { signal: io.signal })
    return 0
  },
})

const entriesText = (entries: readonly PurgeInterval[]): string =>
  entries.map(({ interval, start_time }) => `every ${interval}${start_time ? ` starting at ${start_time}` : ''}`).join(', ')
const entriesJson = (entries: readonly PurgeInterval[]): object[] =>
  entries.map((entry) => ({ ...entry, start_time: entry.start_time ?? '' }))

const scheduleList = rbdCommand({
  name: 'trash purge schedule ls',
  aliases: ['trash purge schedule list'],
  summary: 'Lists the purge schedule that applies to a pool or namespace.',
  flags: { ...LEVEL_FLAGS, recursive: { short: 'R', help: 'also list the schedules of the pools and namespaces below' } },
  async run({ flags, io, connect }) {
    const all = Object.values(
      await ask(await connect(), { prefix: 'rbd trash purge schedule list', level_spec: levelSpec(flags) }, { signal: io.signal }),
    )
    if (!flags.recursive) {
      const entries = all.find(({ name }) => levelSpec(flags).startsWith(name))?.schedule ?? []
      if (io.format !== 'plain') json(io, entriesJson(entries))
      else if (entries.length > 0) io.out(`${entriesText(entries)}\n`)
      return 0
    }
    const rows = all.map(({ name, schedule }) => {
      const [pool = '-', namespace = '-'] = name.split('/').slice(0, -1)
      return { pool, namespace, schedule }
    })
    if (io.format !== 'plain')
      json(
        io,
        rows.map(({ schedule, ...level }) => ({ ...level, items: entriesJson(schedule) })),
      )
    else if (rows.length > 0)
      io.out(
        table(
          ['POOL', 'NAMESPACE', 'SCHEDULE'],
          rows.map(({ pool, namespace, schedule }) => [pool, namespace, entriesText(schedule)]),
        ),
      )
    return 0
  },
})

const scheduleStatus = rbdCommand({
  name: 'trash purge schedule status',
  summary: 'Shows the time of the next purges.',
  flags: LEVEL_FLAGS,
  async run({ flags, io, connect }) {
    const { scheduled } = await ask(
      await connect(),
      { prefix: 'rbd trash purge schedule status', level_spec: levelSpec(flags) },
      { signal: io.signal },
    )
    const rows = scheduled.map(({ pool_name: pool, namespace, schedule_time }) => ({ pool, namespace, schedule_time }))
    if (io.format !== 'plain') json(io, { scheduled: rows })
    else if (rows.length > 0) io.out(table(['POOL', 'NAMESPACE', 'SCHEDULE TIME'], rows.map(Object.values)))
    return 0
  },
})

export const SCHEDULE_COMMANDS = [scheduleAdd, scheduleRemove, scheduleList, scheduleStatus]
