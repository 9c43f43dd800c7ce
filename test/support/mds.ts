// Helpers that find and kill the active MDS of a test cluster.
import type { UpCluster } from './program.ts'

/** Waits for an active holder of rank 0 and returns its name, such as "mds.a". */
async function activeMds(cluster: UpCluster, timeoutMs = 60_000): Promise<string> {
  let last: unknown
  for (const deadline = Date.now() + timeoutMs; Date.now() < deadline; ) {
    const { fsmap } = await cluster.json<{ fsmap: { by_rank: { name: string; rank: number; status: string }[] } }>('status')
    const active = fsmap.by_rank.find(({ rank, status }) => rank === 0 && status === 'up:active')
    if (active) return `mds.${active.name}`
    last = fsmap
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
  throw new Error(`no MDS became active within ${timeoutMs} ms: ${JSON.stringify(last)}`)
}

/** Kills the active MDS with SIGKILL, without waiting for a standby to take over. @returns its name. */
export async function killActiveMds(cluster: UpCluster): Promise<string> {
  const name = await activeMds(cluster)
  await cluster.ok('cluster', 'kill', name)
  return name
}
