// The runtime of this process: Node, Bun or Deno.

const { bun, deno } = process.versions

/** What stands between the runtime's program and a script. */
export function runtimeWords(nodeOptions: readonly string[]): readonly string[] {
  if (deno !== undefined) return ['run', '--allow-all']
  return bun === undefined ? nodeOptions : []
}

/** Those that this process was started with. */
export const ownRuntimeWords = (): readonly string[] => runtimeWords(process.execArgv)
