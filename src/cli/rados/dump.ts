import { exportObjects, importObjects } from '../../librados/mod.ts'
import { intoFile, readAll } from '../common/streams.ts'
import { FILE, poolCommand } from './command.ts'

export const DUMP_COMMANDS = [
  poolCommand({
    name: 'export',
    summary: 'Exports the objects of all namespaces, with their xattrs and omap, to a new file or to standard output.',
    arguments: { '[FILE]': FILE },
    run: ({ pool, args: [path = '-'], io }) =>
      intoFile(path, io, async (write) => {
        for await (const chunk of exportObjects(pool, { signal: io.signal })) await write(chunk)
      }),
  }),
  poolCommand({
    name: 'import',
    summary: "Imports objects that 'rados export' wrote, from a file or from standard input.",
    arguments: { '[FILE]': FILE },
    flags: {
      'no-overwrite': { help: 'skip objects that already exist' },
      'dry-run': { help: 'show what would be imported without writing anything' },
    },
    async run({ pool, args: [path = '-'], flags, io }) {
      const dryRun = flags['dry-run'] === true
      const noOverwrite = flags['no-overwrite'] === true
      let skipped = 0
      const onObject = ({ oid, namespace }: { oid: string; namespace: string }, done: 'imported' | 'skipped'): void => {
        if (done === 'skipped') skipped++
        io.out(
          `${done === 'skipped' ? 'Skipping existing' : dryRun ? 'Would write' : 'Wrote'} ${namespace === '' ? '' : `${namespace}/`}${oid}\n`,
        )
      }
      const objects = await importObjects(pool, readAll(path, io), { signal: io.signal, dryRun, noOverwrite, onObject })
      io.err(
        `${dryRun ? 'would import' : 'imported'} ${objects - skipped} objects${skipped === 0 ? '' : `, skipped ${skipped} that already exist`}`,
      )
    },
  }),
]
