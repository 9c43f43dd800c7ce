// The runtime of this process: Node, Bun or Deno.
import { SepiolaError } from '../../base/errors.ts'

export interface Runtime {
  readonly name: 'Node' | 'Bun' | 'Deno'
  readonly version: string
  /** Whether Deno was started without --allow-all. */
  isConfined(): boolean
}

/** Deno cannot query --allow-all directly, but it allows access to /proc only with that flag. */
function isDenoConfined(): boolean {
  const { Deno } = globalThis as unknown as {
    Deno: { permissions: { querySync(of: { name: string }): { state: string } }; readTextFileSync(path: string): string }
  }
  if (['read', 'write', 'net', 'env', 'sys', 'run', 'ffi'].some((name) => Deno.permissions.querySync({ name }).state !== 'granted'))
    return true
  try {
    Deno.readTextFileSync('/proc/self/stat')
    return false
  } catch (error) {
    return (error as Error).name === 'NotCapable'
  }
}

const { bun, deno, node } = process.versions
export const thisRuntime: Runtime =
  deno === undefined
    ? { name: bun === undefined ? 'Node' : 'Bun', version: bun ?? node, isConfined: () => false }
    : { name: 'Deno', version: deno, isConfined: isDenoConfined }

/** The oldest version of each runtime that can run daemons, and what earlier versions lack. */
const OLDEST: Readonly<Record<Runtime['name'], readonly [major: number, minor: number, lacks: string]>> = {
  Node: [22, 18, 'language and library features that Sepiola uses'],
  Bun: [1, 4, "parts of Node's HTTP/2 and TLS servers"],
  Deno: [2, 8, "Node's timers"],
}

/** Checks that the runtime can run daemons. @throws SepiolaError EINVAL, naming what is missing and the remedy. */
export function assertRunsDaemons({ name, version, isConfined }: Runtime = thisRuntime): void {
  const [major, minor, lacks] = OLDEST[name]
  const [hasMajor = 0, hasMinor = 0] = version.split('.').map(Number)
  if (hasMajor < major || (hasMajor === major && hasMinor < minor))
    throw new SepiolaError('EINVAL', `${name} ${version} lacks ${lacks}: use ${name} ${major}.${minor} or later`)
  if (isConfined()) throw new SepiolaError('EINVAL', "cannot run daemons without all of Deno's permissions: use 'deno run -A'")
}

/** Returns the arguments between the runtime's executable and a script. */
export function runtimeWords(nodeOptions: readonly string[]): readonly string[] {
  return { Node: nodeOptions, Bun: [], Deno: ['run', '--allow-all'] }[thisRuntime.name]
}

/** Returns the runtime arguments with which this process was started. */
export const ownRuntimeWords = (): readonly string[] => runtimeWords(process.execArgv)
