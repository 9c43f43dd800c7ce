// The facts about this machine that help to reproduce a bug. None of them identifies the machine or its user.
import { availableParallelism, release, totalmem } from 'node:os'
import { thisRuntime } from './runtime.ts'
import { thisSystem } from './system.ts'

export const machineFacts = () => ({
  system: thisSystem,
  // The rest of a kernel's release is free text.
  kernel: /^[\d.]*/.exec(release())?.[0],
  architecture: process.arch,
  runtime: `${thisRuntime.name} ${thisRuntime.version}`,
  cores: availableParallelism(),
  memory_bytes: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
  is_root: process.geteuid?.() === 0,
})
