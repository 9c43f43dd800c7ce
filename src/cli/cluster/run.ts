// `sepiola cluster ...`: manages the daemon processes of a local cluster and injects faults.

import { addAbortListener } from 'node:events'
import { resolve } from 'node:path'
import { addedButStopped, assertNotInUseElsewhere, assertStatesKnown, faultRows } from '../../../cluster/internal.ts'
import {
  addOsd,
  addServer,
  awaitMonitor,
  checkS3Faults,
  daemonsOf,
  endAbandoned,
  type Faults,
  faultAdvice,
  faultNames,
  faultTexts,
  hasCluster,
  isAmongOthers,
  parseDaemonId,
  type Runner,
  readLayout,
  rebuildMonitor,
  rotateAdminKey,
  rotateKey,
  type S3Fault,
  withAdvice,
  withFault,
  withoutFault,
} from '../../../cluster/mod.ts'
import { awaitFirstReport } from '../../../cluster/provision/osds.ts'
import { directoryRunner } from '../../../cluster/server/remote.ts'
import { SepiolaError } from '../../base/mod.ts'
import { paths } from '../../datadir/layout.ts'
import { Rados, RadosError } from '../../librados/mod.ts'
import { connector } from '../common/connect.ts'
import { type Globals, parseFlags, wholeNumber } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { assertNotRootFor } from '../common/owner.ts'
import { unknownCommand } from '../common/tool.ts'
import { progressLine } from '../lifecycle/up.ts'
import { runState } from './snapshot.ts'
import { clusterTool } from './usage.ts'

const ELSEWHERE = 'in another container or on another machine'
const signalPattern = /^(?:SIG)?(KILL|TERM|INT|HUP|QUIT|ABRT|SEGV|STOP|CONT)$/

/** Returns a function that sends a monitor command and resolves with its output. */
const commandOf =
  (rados: Rados) =>
  async (args: Readonly<Record<string, unknown>>, data?: Uint8Array): Promise<Uint8Array> => {
    const { rc, outs, out } = await rados.monCommand(args, data)
    if (rc < 0) throw RadosError.of(rc, outs)
    return out
  }

const firstDiskNote = (dir: string): string =>
  `note: the monitor and the keys exist only in ${dir}, so the loss of that disk stops the cluster, even with two copies. Keep a copy of the keys on another disk, as docs/operations/disks.md describes`

function oneDisk(paths: readonly string[] = []): string | undefined {
  if (paths.length > 1) throw new UsageError('--disk can be given only once here: run the command once for each disk')
  return paths[0]
}

/** These commands change keys and monitors, so they must never reach a Ceph cluster. */
const ownConnector = (globals: Globals, io: CliIo): ReturnType<typeof connector> =>
  connector({ ...globals, protocol: 'sepiola' }, io.signal)

export async function runCluster(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  const [verb = '', ...rest] = argv
  const dir = resolve(globals.dir)
  const known = (text: string): string => {
    let name: string
    try {
      name = parseDaemonId(text).name
    } catch (error) {
      throw new UsageError((error as Error).message)
    }
    const all = daemonsOf(readLayout(dir)).map((d) => d.name)
    if (!all.includes(name)) throw new SepiolaError('ENOENT', `daemon ${name} does not exist; this cluster has ${all.join(', ')}`)
    return name
  }
  const oneDaemon = (): string =>
    known(parseFlags(rest, {}, { min: 1, max: 1, usage: `sepiola cluster ${verb} ID` }).positionals[0] as string)
  const runner = () => io.runner ?? directoryRunner(dir)
  const add = async (make: (rados: Rados) => Promise<string>, ready?: (rados: Rados, name: string) => Promise<void>): Promise<number> => {
    const { connect, close } = ownConnector(globals, io)
    using _cutOff = io.cutOff && addAbortListener(io.cutOff, close)
    const start = async (rados: Rados): Promise<string> => {
      const made = await make(rados)
      await runner()
        .start(made, io.cutOff)
        .catch((error: Error) => {
          throw addedButStopped({ dir, isInline: runner().isInline }, made, error)
        })
      await ready?.(rados, made)
      return made
    }
    const name = await connect().then(start).finally(close)
    io.out(globals.format === 'plain' ? `${name}\n` : `${JSON.stringify({ id: name })}\n`)
    io.err(`started ${name}`)
    return 0
  }
  if (!io.runner && hasCluster(dir)) {
    const onlyLists = verb === 'ls' || (verb === 'inject' && rest[0] === 'ls')
    await (onlyLists ? assertStatesKnown : assertNotInUseElsewhere)(dir, readLayout(dir))
    if (!['ls', 'kill', 'pause', 'resume'].includes(verb) && !onlyLists) assertNotRootFor(paths.layout(dir))
  }
  switch (verb) {
    case 'ls': {
      parseFlags(rest, {}, { min: 0, max: 0, usage: 'sepiola cluster ls' })
      const states = runner().states()
      if (globals.format !== 'plain') {
        const rows = states.map(({ name, pid, state, ended, isElsewhere }) => ({
          id: name,
          pid: pid ?? null,
          state,
          ended,
          elsewhere: isElsewhere,
        }))
        io.out(`${JSON.stringify(rows, undefined, globals.format === 'json-pretty' ? 2 : 0)}\n`)
      } else {
        const width = Math.max(8, ...states.map(({ name }) => name.length))
        const row = (id: string, pid: string, state: string, ended = ''): string =>
          `${id.padEnd(width)} ${pid.padEnd(8)} ${state.padEnd(9)}${ended}`.trimEnd()
        io.out(
          `${[row('ID', 'PID', 'STATE'), ...states.map((d) => row(d.name, String(d.pid ?? '-'), d.state, d.isElsewhere ? ELSEWHERE : d.ended))].join('\n')}\n`,
        )
        if (runner().partitioned().length > 1) io.err("note: the network is partitioned; 'sepiola cluster inject ls' shows how")
      }
      return 0
    }
    case 'kill': {
      const usage = 'sepiola cluster kill ID [--signal KILL]'
      const { values, positionals } = parseFlags(rest, { signal: { type: 'string', short: 's' } }, { min: 1, max: 1, usage })
      const signal = signalPattern.exec(values.signal ?? 'KILL')
      if (!signal)
        throw new UsageError(
          `invalid value '${values.signal}' for --signal: expected KILL, TERM, INT, HUP, QUIT, ABRT, SEGV, STOP or CONT; usage: ${usage}`,
        )
      const name = known(positionals[0] as string)
      await runner().kill(name, `SIG${signal[1]}` as NodeJS.Signals)
      io.err(`sent SIG${signal[1]} to ${name}`)
      return 0
    }
    case 'start': {
      const name = oneDaemon()
      await endAbandoned(dir, readLayout(dir))
      await runner()
        .start(name, io.cutOff)
        .catch((error: Error) => {
          throw withAdvice({ dir, isInline: runner().isInline }, name, error, faultAdvice(dir, runner(), name))
        })
      io.err(`started ${name}`)
      return 0
    }
    case 'pause':
    case 'resume': {
      const name = oneDaemon()
      await runner()[verb](name)
      io.err(`${verb}d ${name}`)
      return 0
    }
    case 'add-osd': {
      const { values } = parseFlags(
        rest,
        { disk: { type: 'string', multiple: true }, host: { type: 'string' }, rack: { type: 'string' } } as const,
        { min: 0, max: 0, usage: 'sepiola cluster add-osd [--disk PATH] [--host H] [--rack R]' },
      )
      const place = { ...values, disk: oneDisk(values.disk) }
      return add(
        async (rados) => {
          const { name, layout } = await addOsd(dir, place, commandOf(rados), io.err)
          if (place.disk !== undefined && layout.osds.length === 2 && !isAmongOthers(dir, layout)) io.err(firstDiskNote(dir))
          return name
        },
        (rados, name) => awaitFirstReport(commandOf(rados), name),
      )
    }
    case 'replace-osd': {
      const usage = 'sepiola cluster replace-osd OSD [--disk PATH] [--force]'
      const flags = { disk: { type: 'string', multiple: true }, force: { type: 'boolean' } } as const
      const { values, positionals } = parseFlags(rest, flags, { min: 1, max: 1, usage })
      const id = /^(?:osd\.)?(\d{1,9})$/.exec(positionals[0] as string)?.[1]
      if (id === undefined) throw new UsageError(`invalid OSD '${positionals[0]}': expected a name such as osd.1; usage: ${usage}`)
      const name = `osd.${Number(id)}`
      const options = { disk: oneDisk(values.disk), force: values.force, signal: io.signal, onWarning: io.err }
      const { replaceOsd } = await import('../../../cluster/machines/replace-osd.ts')
      const progress = progressLine(io)
      let hasWaited = false
      const onProgress = (text: string): void => {
        if (io.interactive) progress.show(text)
        else if (!hasWaited) io.err(text)
        hasWaited = true
      }
      await replaceOsd(dir, name, runner(), { ...options, onProgress }).finally(progress.clear)
      io.out(globals.format === 'plain' ? `${name}\n` : `${JSON.stringify({ id: name })}\n`)
      io.err(`replaced the disk of ${name} and started it; 'sepiola status' shows the recovery`)
      if (values.force)
        io.err("note: a PG that only this disk had can stay in the state 'peering' until you run 'sepiola pg force-create PGID'")
      return 0
    }
    case 'add-mon': {
      const [id] = parseFlags(rest, {}, { min: 0, max: 1, usage: 'sepiola cluster add-mon [NAME]' }).positionals
      if (id !== undefined && !/^(mon\.)?[\w-]{1,64}$/.test(id))
        throw new UsageError(`invalid monitor name '${id}': use 1 to 64 letters, digits, '-' or '_'`)
      return add(
        (rados) => addServer(dir, 'mon', commandOf(rados), id?.replace(/^mon\./, '')),
        (rados, name) => awaitMonitor(commandOf(rados), parseDaemonId(name).id),
      )
    }
    case 'add-mds':
    case 'add-rgw':
      parseFlags(rest, {}, { min: 0, max: 0, usage: `sepiola cluster ${verb}` })
      return add((rados) => addServer(dir, verb === 'add-mds' ? 'mds' : 'rgw', commandOf(rados)))
    case 'snapshot':
    case 'restore':
      return runState(verb, rest, dir, io)
    case 'rebuild': {
      const name = oneDaemon()
      const { connect, close } = ownConnector(globals, io)
      try {
        await rebuildMonitor(dir, name, commandOf(await connect()))
      } finally {
        await close()
      }
      await runner().start(name)
      io.err(`rebuilt and started ${name}`)
      return 0
    }
    case 'open':
      return (await import('./open.ts')).runOpen(rest, dir, io)
    case 'recover-monitor':
      return (await import('./recover.ts')).runRecoverMonitor(rest, dir, io, runner(), known)
    case 'fetch-admin-key':
      return (await import('./recover.ts')).runFetchAdminKey(rest, dir, io)
    case 'rotate-key': {
      const isAdmin = rest.length === 1 && rest[0] === 'client.admin'
      const name = isAdmin ? 'client.admin' : oneDaemon()
      const { connect, close } = ownConnector(globals, io)
      try {
        const rados = await connect()
        const command = commandOf(rados)
        if (isAdmin) {
          await rotateAdminKey(dir, command, () => Rados.connect({ dir }))
          io.err(`replaced the key of client.admin; the new key is in ${dir}/keyring`)
        } else {
          const used = await rotateKey(dir, name, command)
          io.err(used ? `${name} now uses its new key` : `${name} will use its new key when it starts`)
        }
      } finally {
        await close()
      }
      return 0
    }
    case 'partition': {
      const { positionals } = parseFlags(rest, {}, { min: 2, max: 64, usage: 'sepiola cluster partition A,B C,D' })
      const groups = positionals.map((group) => group.split(',').filter(Boolean).map(known))
      const all = groups.flat()
      if (new Set(all).size !== all.length)
        throw new UsageError(
          `${all.find((name, i) => all.indexOf(name) !== i)} is listed more than once; a daemon cannot be in more than one group`,
        )
      await runner().partition(groups)
      io.err(`partitioned the network: ${groups.map((g) => g.join('+')).join(' | ')}`)
      return 0
    }
    case 'inject':
      return runInject(rest, globals, io, runner(), known)
    case 'heal':
      parseFlags(rest, {}, { min: 0, max: 0, usage: 'sepiola cluster heal' })
      await runner().partition([])
      io.err('removed the network partition')
      return 0
    default:
      throw unknownCommand(clusterTool, argv)
  }
}

const s3FaultFlags = {
  status: { type: 'string' },
  code: { type: 'string' },
  cut: { type: 'boolean' },
  half: { type: 'boolean' },
  after: { type: 'boolean' },
  delay: { type: 'string' },
  times: { type: 'string' },
} as const

/** @throws UsageError. */
function s3FaultOf(on: string | undefined, values: { [Flag in keyof typeof s3FaultFlags]?: string | boolean }): S3Fault {
  const number = (flag: 'status' | 'delay' | 'times'): number | undefined =>
    values[flag] === undefined ? undefined : wholeNumber(`--${flag}`, String(values[flag]), 0, 1, 1_000_000)
  const { code, cut, half, after } = values
  return {
    on: on ?? '',
    status: number('status'),
    code: code === undefined ? undefined : String(code),
    cut: cut === true,
    half: half === true,
    after: after === true,
    delayMs: number('delay'),
    times: number('times'),
  }
}

async function runInject(
  argv: readonly string[],
  globals: Globals,
  io: CliIo,
  runner: Runner,
  known: (text: string) => string,
): Promise<number> {
  const usage = `sepiola cluster inject ID ${faultNames.join('|')}|clear [MS], sepiola cluster inject rgw.ID s3 'OPERATION BUCKET/KEY' HOW, or sepiola cluster inject ls`
  const { positionals, values } = parseFlags(argv, s3FaultFlags, { min: 1, max: 3, usage })
  const [id = '', fault, value] = positionals
  if (fault !== 's3' && Object.keys(values).length > 0)
    throw new UsageError(`--${Object.keys(values)[0]} applies only to S3 faults; usage: ${usage}`)
  if (id === 'ls' && fault === undefined) {
    const all = faultRows(runner)
    if (globals.format !== 'plain') io.out(`${JSON.stringify(all, undefined, globals.format === 'json-pretty' ? 2 : 0)}\n`)
    else
      io.out(
        all.length === 0 ? 'no faults are injected\n' : `${all.map((row) => `${row.id.padEnd(8)} ${row.faults.join(', ')}`).join('\n')}\n`,
      )
    return 0
  }
  const name = known(id)
  if (fault === undefined) throw new UsageError(`missing fault name; usage: ${usage}`)
  let faults: Faults
  try {
    const before = runner.faults()[name] ?? {}
    if (fault === 's3') faults = { ...before, s3: [...(before.s3 ?? []), s3FaultOf(value, values)] }
    else if (fault === 'clear' || fault === 'none') faults = value === undefined ? {} : withoutFault(before, value)
    else faults = withFault(before, fault, value)
    await checkS3Faults(name, faults)
  } catch (error) {
    throw new UsageError(`${(error as Error).message}; usage: ${usage}`)
  }
  await runner.inject(name, faults)
  io.err(
    faultTexts(faults).length === 0 ? `${name} has no injected faults` : `faults injected into ${name}: ${faultTexts(faults).join(', ')}`,
  )
  return 0
}
