// `rados export|import`: exports and imports all objects of a pool as one stream.
import { exportObjects, importObjects } from '../../librados/mod.ts'
import { intoFile, readAll } from '../common/streams.ts'
import type { Verb } from './verb.ts'

export const dumpVerbs: Readonly<Record<string, Verb>> = {
  export: {
    args: [0, 1],
    run: (io, [path = '-'], cli) =>
      intoFile(path, cli, async (write) => {
        for await (const chunk of exportObjects(io, { signal: cli.signal })) await write(chunk)
      }),
  },
  import: {
    args: [0, 1],
    run: async (io, [path = '-'], cli, flags) => {
      const [dryRun, noOverwrite] = [flags['dry-run'] === true, flags['no-overwrite'] === true]
      let skipped = 0
      const onObject = ({ oid, namespace }: { oid: string; namespace: string }, done: 'imported' | 'skipped'): void => {
        if (done === 'skipped') skipped++
        cli.out(
          `${done === 'skipped' ? 'Skipping existing' : dryRun ? 'Would write' : 'Wrote'} ${namespace === '' ? '' : `${namespace}/`}${oid}\n`,
        )
      }
      const objects = await importObjects(io, readAll(path, cli), { signal: cli.signal, dryRun, noOverwrite, onObject })
      cli.err(
        `${dryRun ? 'would import' : 'imported'} ${objects - skipped} objects${skipped === 0 ? '' : `, skipped ${skipped} that already exist`}`,
      )
    },
  },
}
