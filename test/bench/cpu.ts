// What a load costs a side's daemons, and the CPU time of its client and of the machine's other processes. Requires /proc.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { tracedCalls } from './system-calls.ts'

/** USER_HZ, which Linux fixes for programs. */
const TICKS_PER_SECOND = 100
/** The parent of all kernel threads. */
const KTHREADD = 2
const QUIET_CORES_MAX = 0.25
const QUIET_LOOK_MS = 250
const QUIET_WAIT_MS_MAX = 15_000

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** Fields 3 and on of a process's stat. */
function statOf(pid: number | 'self'): string[] | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8')
    return text.slice(text.lastIndexOf(')') + 2).split(' ')
  } catch {
    return undefined
  }
}
const seconds = (...ticks: (string | undefined)[]): number => ticks.reduce((sum, text) => sum + Number(text ?? 0), 0) / TICKS_PER_SECOND

/** Seconds of all threads, and of the children that have ended; 0 for a process that is gone. */
export function cpuOf(pid: number | 'self'): { self: number; children: number } {
  const stat = statOf(pid)
  return { self: seconds(stat?.[11], stat?.[12]), children: seconds(stat?.[13], stat?.[14]) }
}
/** The minor and major page faults of all threads. */
function faultsOf(pid: number): number {
  const stat = statOf(pid)
  return Number(stat?.[7] ?? 0) + Number(stat?.[9] ?? 0)
}
/** The CPU seconds of every process seen so far. Kernel threads are not attributed to any process. */
function everybodySeconds(): number {
  if (!existsSync('/proc/self/stat')) return 0
  let sum = 0
  for (const name of readdirSync('/proc')) {
    const pid = Number(name)
    if (!(pid > 0)) continue
    const stat = statOf(pid)
    if (stat?.[1] !== String(KTHREADD)) sum += seconds(stat?.[11], stat?.[12], stat?.[13], stat?.[14])
  }
  return sum
}
/** Seconds, of all cores, the kernel's own work with them. */
function machineSeconds(): number {
  try {
    const [, user, nice, system, , , irq, softIrq] = readFileSync('/proc/stat', 'utf8').split(/\s+/, 9)
    return seconds(user, nice, system, irq, softIrq)
  } catch {
    return 0
  }
}

const RESIDENT = { now: /VmRSS:\s+(\d+)/, peak: /VmHWM:\s+(\d+)/ }

export function residentMiB(pids: Iterable<number>, when: keyof typeof RESIDENT = 'now'): number {
  let kib = 0
  for (const pid of pids) kib += Number(RESIDENT[when].exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0)
  return kib / 1024
}

/** What a measured load cost, seconds of CPU; `foreignCores`: what others used meanwhile, in cores. */
export interface Cost {
  readonly osds: number
  /** Monitors, metadata servers, gateways. */
  readonly others: number
  /** The gateways' part of `others`. */
  readonly gateways: number
  readonly client: number
  readonly foreignCores: number
  /** The page faults of all daemons. */
  readonly faults: number
  /** Their system calls, or 0 if they were not traced. */
  readonly calls: number
}

/** How many cores these processes use, over so many milliseconds. */
export async function coresOf(pids: readonly number[], ms: number): Promise<number> {
  const used = (): number => pids.reduce((sum, pid) => sum + cpuOf(pid).self, 0)
  const before = used()
  await sleep(ms)
  return ((used() - before) * 1000) / ms
}

/** These processes and all their descendants, parents first. */
export function processTree(roots: Iterable<number>): number[] {
  const parents = readdirSync('/proc').flatMap((name) => (Number(name) > 0 ? [[Number(name), parentOf(Number(name))] as const] : []))
  const tree = new Set(roots)
  for (const member of tree) for (const [pid, parent] of parents) if (parent === member) tree.add(pid)
  return [...tree]
}
export const parentOf = (pid: number): number => Number(statOf(pid)?.[1])

let waitsForQuiet = true
/** With false, `quietMachine` returns immediately. */
export function setQuietWaiting(isOn: boolean): void {
  waitsForQuiet = isOn
}

/** Waits until the machine has next to nothing to do, or for as long as that is worth waiting for. */
export async function quietMachine(): Promise<void> {
  if (!waitsForQuiet) return
  for (const began = performance.now(); performance.now() - began < QUIET_WAIT_MS_MAX; ) {
    const before = machineSeconds()
    await sleep(QUIET_LOOK_MS)
    if (machineSeconds() - before < (QUIET_CORES_MAX * QUIET_LOOK_MS) / 1000) return
  }
  process.stderr.write('the machine does not get quiet: what follows is measured beside other work\n')
}

/** Begins to count. `pids`: daemon -> pid; `client`: the process that works, while it does; else the children that will have ended. */
export function counting(pids: ReadonlyMap<string, number>, client?: number): () => Cost {
  const read = () => {
    const own = cpuOf('self')
    const used = [...pids].map(([name, pid]) => [name, cpuOf(pid).self] as const)
    const of = (kind: string): number => used.reduce((sum, [name, seconds]) => sum + (name.startsWith(kind) ? seconds : 0), 0)
    const [osds, daemons] = [of('osd.'), of('')]
    const working = client === undefined ? own.children : cpuOf(client).self
    return {
      osds,
      others: daemons - osds,
      gateways: of('rgw.'),
      client: working,
      faults: [...pids.values()].reduce((sum, pid) => sum + faultsOf(pid), 0),
      calls: tracedCalls(),
      foreign: everybodySeconds() - daemons - working - (client === process.pid ? 0 : own.self),
      at: performance.now(),
    }
  }
  const before = read()
  return () => {
    const after = read()
    const foreign = (after.foreign - before.foreign) / ((after.at - before.at) / 1000)
    return {
      osds: after.osds - before.osds,
      others: after.others - before.others,
      gateways: after.gateways - before.gateways,
      client: after.client - before.client,
      faults: after.faults - before.faults,
      calls: after.calls - before.calls,
      foreignCores: Math.max(0, foreign),
    }
  }
}

/** Runs a load whose client is a child process that ends with it, or else the process `client`. */
export async function metered<T>(
  pids: ReadonlyMap<string, number>,
  load: () => Promise<T>,
  client?: number,
): Promise<{ result: T; cost: Cost }> {
  await quietMachine()
  const costs = counting(pids, client)
  const result = await load()
  return { result, cost: costs() }
}
