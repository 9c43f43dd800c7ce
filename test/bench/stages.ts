// Sorts the samples of a CPU profile into the stages of an operation, by the innermost source file on the stack.

/** As `--cpu-prof` and `Profiler.stop` give it: https://chromedevtools.github.io/devtools-protocol/tot/Profiler/#type-Profile */
export interface Profile {
  /** The first is the root. */
  readonly nodes: readonly ProfileNode[]
  readonly samples: readonly number[]
  /** Microseconds since the sample before. */
  readonly timeDeltas: readonly number[]
}
interface ProfileNode {
  readonly id: number
  readonly callFrame: { readonly functionName: string; readonly url: string; readonly lineNumber: number }
  readonly children?: readonly number[]
}

export const IDLE = 'idle'
/** The names that V8 gives to time outside any function. */
const OF_V8: Readonly<Record<string, string>> = {
  '(idle)': IDLE,
  '(garbage collector)': 'garbage collection',
  '(program)': 'Node and V8 outside of any function',
}
const OF_SYNCS = /^(fdatasync|fsync)/
/** A frame belongs to the first stage whose pattern matches its file. */
const OF_FILES: readonly [RegExp, string][] = [
  [/^node:(net|stream|internal\/stream)|src\/env\/node\/(network|tls)/, 'sockets: system calls and Node'],
  [/src\/env\/node\/kv|classic-level|abstract-level/, 'store: KV store'],
  [/src\/env\/node\/disk/, 'store: reads and writes of the disk'],
  [/src\/env\/node/, 'timers and the event loop'],
  [/src\/store\/block\/(checkpoint|seal)/, 'store: checkpoints'],
  [/src\/store\/(block\/(transactions|log|frame|record|span|block-file)|order)/, 'store: checks, record, log'],
  [/src\/store/, 'store: applying records, looking up and verifying data'],
  [/proto\/(generated|wire)/, 'messages and records: encoding, decoding'],
  [/src\/ceph\/messenger/, "Ceph's protocol: frames, sessions"],
  [/src\/ceph\/messages|src\/osd\/ceph/, "Ceph's protocol: operations and replies"],
  [/src\/msg/, 'frames, sessions'],
  [/src\/osd\/(disk\/(pg-store|log-segments)|core\/log)/, 'PG: log entries and records'],
  [/src\/osd\/(pg\/(replicate|in-flight|writes)|disk\/store-queue|daemon\/peers)/, 'PG: replication, order, replies'],
  [/src\/osd\/(clients|daemon)/, 'OSD: admission of client operations'],
  [/src\/osd/, 'PG: checks, steps, plan'],
  [/src\/(crush|maps)/, 'placement'],
  [/src\/librados/, 'librados'],
  [/src\/cli/, 'the benchmark'],
  [/src\/base/, 'shared helpers'],
]
const OTHER = 'other'

function stageOf({ functionName, url }: ProfileNode['callFrame']): string | undefined {
  if (url === '' && functionName in OF_V8) return OF_V8[functionName]
  if (OF_SYNCS.test(functionName)) return 'store: waiting for a sync on the main thread'
  return OF_FILES.find(([file]) => file.test(url))?.[1]
}

/** Returns the microseconds per stage in the last `lastUs` of a profile, longest first. An unmatched frame belongs to its caller's stage. */
export function timeByStage(profile: Profile, lastUs: number): Map<string, number> {
  const nodes = new Map(profile.nodes.map((node) => [node.id, node]))
  const stages = new Map<number, string>()
  const visit = ({ id, callFrame, children = [] }: ProfileNode, callers: string): void => {
    const stage = stageOf(callFrame) ?? callers
    stages.set(id, stage)
    for (const child of children) visit(nodes.get(child) as ProfileNode, stage)
  }
  visit(profile.nodes[0] as ProfileNode, OTHER)
  return timeBy(stages, profile, lastUs)
}

/** Like `timeByStage`, but grouped by function. */
export function timeByFunction(profile: Profile, lastUs: number): Map<string, number> {
  const nameOf = ({ functionName, url, lineNumber }: ProfileNode['callFrame']): string =>
    `${functionName || '(anonymous)'} ${url.replace(/^.*\/(src|proto|node_modules)\//, '')}:${lineNumber + 1}`
  return timeBy(new Map(profile.nodes.map(({ id, callFrame }) => [id, nameOf(callFrame)])), profile, lastUs)
}

function timeBy(names: ReadonlyMap<number, string>, { samples, timeDeltas }: Profile, lastUs: number): Map<string, number> {
  const times = new Map<string, number>()
  let sum = 0
  for (let i = samples.length - 1; i > 0 && sum < lastUs; i--) {
    // A sample stands for the time until the next.
    const us = timeDeltas[i] as number
    const name = names.get(samples[i - 1] as number) as string
    times.set(name, (times.get(name) ?? 0) + us)
    sum += us
  }
  return new Map([...times].sort((a, b) => b[1] - a[1]))
}
