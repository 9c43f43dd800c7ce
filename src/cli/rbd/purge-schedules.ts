// The `rbd trash purge schedule` commands. The manager keeps and runs the schedules.
import { fromUtf8 } from '../../base/mod.ts'
import { RadosError } from '../../librados/mod.ts'
import type { CliIo, Connect } from '../common/io.ts'
import { json, table } from '../common/text.ts'
import { DEFAULT_POOL, parse } from './spec.ts'
import { usages } from './usage.ts'

interface Level {
  readonly pool?: string | undefined
  readonly namespace?: string | undefined
}
interface Entry {
  readonly interval: string
  readonly start_time: string | null
}

const levelSpec = ({ pool, namespace }: Level): string =>
  namespace !== undefined ? `${pool ?? DEFAULT_POOL}/${namespace}/` : pool === undefined ? '' : `${pool}/`

async function ask(connect: Connect, { signal }: CliIo, verb: string, level: Level, more: object = {}): Promise<string> {
  const args = { prefix: `rbd trash purge schedule ${verb}`, level_spec: levelSpec(level), ...more }
  const { rc, outs, out } = await (await connect()).monCommand(args, undefined, { signal })
  if (rc < 0) throw RadosError.of(rc, outs)
  return fromUtf8(out)
}

export async function scheduleAdd(argv: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const { values, positionals } = parse(argv, {}, { min: 1, max: 2, usage: usages['trash purge schedule add'] })
  await ask(connect, io, 'add', values, { interval: positionals[0], start_time: positionals[1] })
  return 0
}

export async function scheduleRemove(argv: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const { values, positionals } = parse(argv, {}, { min: 0, max: 2, usage: usages['trash purge schedule rm'] })
  await ask(connect, io, 'remove', values, { interval: positionals[0], start_time: positionals[1] })
  return 0
}

const entriesText = (entries: readonly Entry[]): string =>
  entries.map(({ interval, start_time }) => `every ${interval}${start_time ? ` starting at ${start_time}` : ''}`).join(', ')
const entriesJson = (entries: readonly Entry[]): object[] => entries.map((entry) => ({ ...entry, start_time: entry.start_time ?? '' }))

export async function scheduleList(argv: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const flags = { recursive: { type: 'boolean', short: 'R' } } as const
  const { values } = parse(argv, flags, { min: 0, max: 0, usage: usages['trash purge schedule ls'] })
  const all = Object.values(JSON.parse(await ask(connect, io, 'list', values)) as Record<string, { name: string; schedule: Entry[] }>)
  if (!values.recursive) {
    const entries = all.find(({ name }) => levelSpec(values).startsWith(name))?.schedule ?? []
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
}

export async function scheduleStatus(argv: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const { values } = parse(argv, {}, { min: 0, max: 0, usage: usages['trash purge schedule status'] })
  const { scheduled } = JSON.parse(await ask(connect, io, 'status', values)) as {
    scheduled: Record<'pool_name' | 'namespace' | 'schedule_time', string>[]
  }
  const rows = scheduled.map(({ pool_name: pool, namespace, schedule_time }) => ({ pool, namespace, schedule_time }))
  if (io.format !== 'plain') json(io, { scheduled: rows })
  else if (rows.length > 0) io.out(table(['POOL', 'NAMESPACE', 'SCHEDULE TIME'], rows.map(Object.values)))
  return 0
}
