import {
  cutLink,
  cutTexts,
  directionsOf,
  diskFaultWarning,
  faultRows,
  healLink,
  healNetwork,
  nameOfEnd,
  partitionNetwork,
} from '../../../cluster/internal.ts'
import { checkS3Faults, type Faults, faultTexts, readLayout, type S3Fault, withFault, withoutFault } from '../../../cluster/mod.ts'
import { shellWord } from '../../base/text/shell-word.ts'
import { type Command, type FlagValues, inGroup } from '../common/declaration.ts'
import { wholeNumber } from '../common/globals.ts'
import { UsageError } from '../common/io.ts'
import { asUsage, type ClusterCall, type ClusterSession, clusterCommand, ID, knownDaemon } from './command.ts'

export const FAULTS = {
  title: 'Faults (FAULT)',
  rows: [
    ['disk-error', 'Every disk call fails with EIO. An OSD or monitor then exits.'],
    ['disk-full', 'The disk has no free space. An OSD then reports that it is full.'],
    ['disk-slow MS', 'Every disk call is delayed.'],
    ['net-delay MS', 'Every message is delayed.'],
    ['net-drop', 'All messages to and from the daemon are dropped. Connections stay open.'],
    ['clear [FAULT]', 'Removes all faults from the daemon, or only the given fault.'],
  ],
} as const

const FAULT = 'disk-error, disk-full, disk-slow MS, net-delay MS, net-drop, or clear'

const S3_FAULT_FLAGS = inGroup(
  "S3 faults need one or more of these options, and apply to requests that match a pattern such as 'PutObject photos/*', 'List*' or '* photos/cat.jpg'",
  {
    status: { value: 'CODE', help: 'respond with this HTTP status, such as 503' },
    code: { value: 'NAME', help: 'use this S3 error code in the response, such as SlowDown' },
    cut: { help: 'close the connection without a response' },
    half: { help: 'close the connection in the middle of the body' },
    delay: { value: 'MS', help: 'delay the request' },
    after: { help: 'apply the fault after the operation has been carried out' },
    times: { value: 'N', help: 'apply the fault to the next N matching requests only' },
  },
)

/** @throws UsageError. */
function s3FaultOf(on: string | undefined, flags: FlagValues<typeof S3_FAULT_FLAGS>): S3Fault {
  const number = (flag: 'status' | 'delay' | 'times'): number | undefined =>
    flags[flag] === undefined ? undefined : wholeNumber(`--${flag}`, flags[flag], 0, 1, 1_000_000)
  const { code, cut, half, after } = flags
  return {
    on: on ?? '',
    status: number('status'),
    code,
    cut: cut === true,
    half: half === true,
    after: after === true,
    delayMs: number('delay'),
    times: number('times'),
  }
}

async function inject({ args: [id, fault, value], flags, usage, io, dir, runner }: ClusterCall<typeof S3_FAULT_FLAGS>): Promise<void> {
  const [flag] = Object.keys(flags)
  if (fault !== 's3' && flag !== undefined) throw new UsageError(`--${flag} applies only to S3 faults; usage: ${usage}`)
  const name = knownDaemon(dir, id)
  if (fault === undefined) throw new UsageError(`missing fault name: expected ${FAULT}; usage: ${usage}`)
  const before = runner().faults()[name] ?? {}
  const clears = fault === 'clear' || fault === 'none'
  let faults: Faults
  try {
    if (fault === 's3') faults = { ...before, s3: [...(before.s3 ?? []), s3FaultOf(value, flags)] }
    else if (clears) faults = value === undefined ? {} : withoutFault(before, value)
    else {
      const warning = diskFaultWarning(name, withFault({}, fault, value), readLayout(dir).store)
      if (warning) io.err(`warning: ${warning}`)
      faults = withFault(before, fault, value)
    }
    await checkS3Faults(name, faults)
  } catch (error) {
    throw new UsageError(`${(error as Error).message}; usage: ${usage}`)
  }
  await runner().inject(name, faults)
  const active = faultTexts(faults)
  io.err(clears ? clearReport(name, faultTexts(before), active) : `faults injected into ${name}: ${active.join(', ')}`)
}

function clearReport(name: string, before: readonly string[], left: readonly string[]): string {
  if (before.length === 0) return `nothing changed: ${name} has no injected faults`
  const cleared = before.filter((fault) => !left.includes(fault))
  const done =
    cleared.length > 0 ? `faults cleared from ${name}: ${cleared.join(', ')}` : `nothing changed: ${name} does not have that fault`
  return left.length > 0 ? `${done}; still injected: ${left.join(', ')}` : done
}

const END = 'a daemon such as osd.0, or a user such as client.app, which stands for all of its connections'
const CLIENTS =
  "Users include the users of Ceph's own clients. Sepiola's commands connect as client.admin. To cut off S3 clients, use 'cluster inject rgw.a s3'."

const linkHost = ({ dir, io, runner }: ClusterSession) => ({ dir, layout: readLayout(dir), runner: runner(), signal: io.signal })

type Directions = ReturnType<typeof directionsOf>
/** Describes the change of the `asked` directions of a link, of which the directions `wasCut` were cut before. */
type LinkReport = (asked: Directions, wasCut: Directions) => string

const cutReport: LinkReport = (asked) => `cut the link ${cutTexts(asked)}`
const healReport: LinkReport = (asked, wasCut) => {
  const restored = wasCut.filter(([from]) => asked.some(([sender]) => sender === from))
  if (restored.length > 0) return `restored the link ${cutTexts(restored)}`
  const unchanged = `nothing changed: the link ${cutTexts(asked)} was not cut`
  const [opposite] = wasCut
  if (!opposite) return unchanged
  return `${unchanged}. The opposite direction is still cut; to restore it, run 'sepiola cluster heal-link ${shellWord(opposite[0])} ${shellWord(opposite[1])} --one-way'`
}

const linkCommand = (name: string, summary: string, change: typeof cutLink, report: LinkReport): Command =>
  clusterCommand({
    name,
    summary,
    arguments: { FROM: END, TO: 'the other end of the link' },
    flags: { 'one-way': { help: 'change only the direction from FROM to TO' } },
    notes: [CLIENTS],
    changesFaults: true,
    async run(call) {
      const [from = '', to = ''] = call.args.map(nameOfEnd)
      const wasCut = call
        .runner()
        .cuts()
        .filter((cut) => cut.includes(from) && cut.includes(to))
      await change(linkHost(call), from, to, call.flags['one-way']).catch(asUsage)
      call.io.err(report(directionsOf(from, to, call.flags['one-way']), wasCut))
    },
  })

export const FAULT_COMMANDS = [
  clusterCommand({
    name: 'partition',
    summary: 'Partitions the network so that the groups of daemons and clients cannot reach each other.',
    arguments: { GROUP: 'a comma-separated list of daemons and users, such as osd.0,osd.1,client.app', 'GROUP...': '' },
    maxArguments: 64,
    notes: [CLIENTS],
    async run(call) {
      const groups = call.args.map((group) => group.split(',').filter(Boolean).map(nameOfEnd))
      const all = groups.flat()
      if (new Set(all).size !== all.length)
        throw new UsageError(
          `${all.find((name, i) => all.indexOf(name) !== i)} is listed more than once; a daemon cannot be in more than one group`,
        )
      await partitionNetwork(linkHost(call), groups).catch(asUsage)
      call.io.err(`partitioned the network: ${groups.map((g) => g.join('+')).join(' | ')}`)
    },
  }),
  linkCommand('cut-link', 'Cuts the link between two daemons, or between a daemon and a client. Cuts add up.', cutLink, cutReport),
  linkCommand('heal-link', "Restores a link that 'cluster cut-link' has cut.", healLink, healReport),
  clusterCommand({
    name: 'heal',
    summary: 'Removes the network partition, and restores all cut links.',
    changesFaults: true,
    async run({ io, runner }) {
      const hadCuts = runner().cuts().length > 0
      await healNetwork(runner())
      io.err(`removed the network partition${hadCuts ? ' and the cuts' : ''}`)
    },
  }),
  clusterCommand({
    name: 'inject',
    summary: 'Injects a disk or network fault into a daemon, or an S3 fault into a gateway. The fault lasts until you clear it.',
    arguments: {
      ID,
      FAULT,
      '[MS]': 'the delay in milliseconds that is added to each disk call or message',
    },
    minArguments: 1,
    // With the FAULT s3, this command serves every gateway.
    flags: S3_FAULT_FLAGS,
    notes: [FAULTS],
    changesFaults: true,
    run: inject,
  }),
  clusterCommand({
    name: 'inject rgw.a s3',
    summary: 'Makes an S3 gateway fail or delay the matching requests.',
    arguments: { "'OPERATION BUCKET/KEY'": 'an S3 operation name, such as PutObject, and the buckets and keys to match; * is a wildcard' },
    minArguments: 0,
    flags: S3_FAULT_FLAGS,
    changesFaults: true,
    run: (call) => inject({ ...call, args: ['rgw.a', 's3', ...call.args] }),
  }),
  clusterCommand({
    name: 'inject ls',
    summary: 'Lists the active faults.',
    only: 'lists',
    async run({ globals, io, runner }) {
      const all = faultRows(runner())
      if (globals.format !== 'plain') io.out(`${JSON.stringify(all, undefined, globals.format === 'json-pretty' ? 2 : 0)}\n`)
      else
        io.out(
          all.length === 0
            ? 'no faults are injected\n'
            : `${all.map((row) => `${row.id.padEnd(8)} ${row.faults.join(', ')}`).join('\n')}\n`,
        )
    },
  }),
]
