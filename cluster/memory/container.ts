// The memory limit of the container or service in which the daemons run. Only the `sepiola` program adopts it, because a program that
// embeds a cluster shares its container with the daemons. A variable carries it to threads and daemon processes, so it is never saved.
import { totalmem } from 'node:os'

const VARIABLE = 'SEPIOLA_CONTAINER_MEMORY_BYTES'

export function adoptContainerLimit(): void {
  // Without a limit, a runtime reports 0, the machine's memory or the largest number.
  const bytes = process.constrainedMemory?.() ?? 0
  if (bytes > 0 && bytes < totalmem()) process.env[VARIABLE] = String(bytes)
}

export function ignoreContainerLimit(): void {
  delete process.env[VARIABLE]
}

export const containerLimit = (): number | undefined => Number(process.env[VARIABLE]) || undefined
