// `sepiola down`: stops the daemons of a data directory.
import { resolve } from 'node:path'
import { assertNotInUseElsewhere, assertRunFilesKept, stopDirectory } from '../../../cluster/internal.ts'
import { readLayout } from '../../../cluster/mod.ts'
import { command } from '../common/declaration.ts'
import { DIR_FLAG } from '../common/globals.ts'
import { reportFaults } from './fault-notes.ts'

export const down = command({
  name: 'down',
  summary: "Stops all daemons of the data directory D cleanly. Run 'sepiola up' or 'sepiola server' to restart them.",
  flags: { dir: DIR_FLAG },
  async run({ globals, io }) {
    const dir = resolve(globals.dir)
    const layout = readLayout(dir)
    await assertNotInUseElsewhere(dir, layout)
    await assertRunFilesKept(dir, layout)
    const stopped = await stopDirectory(dir, layout)
    io.err(stopped.length > 0 ? `stopped ${stopped.join(', ')}` : 'no daemons were running')
    reportFaults(dir, io)
    return 0
  },
})
