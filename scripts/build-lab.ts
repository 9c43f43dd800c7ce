// Builds the laboratory's browser files: the replacement for Node (dashboard/lab/runtime), and the worker that loads it and dist/lab.js.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build, type Metafile } from 'esbuild'
import { PROGRAM_FOLDER, WORKER_FILE } from '../dashboard/contract/lab-worker.ts'

/** The laboratory shares the program's chunks. A separate copy of the daemons would take up a third of the package. */
export const labEntry = { name: 'lab', source: 'dashboard/lab/worker.ts' } as const
export const RUNTIME_ENTRY = 'dashboard/lab/runtime/globals.ts'
const RUNTIME_FILE = 'lab-runtime.js'

export async function buildLab(outdir: string): Promise<Metafile> {
  const { metafile } = await build({
    metafile: true,
    entryPoints: [join(import.meta.dirname, '..', RUNTIME_ENTRY)],
    outfile: join(outdir, RUNTIME_FILE),
    bundle: true,
    format: 'esm',
    platform: 'browser',
    target: 'es2023',
    minify: true,
    logLevel: 'warning',
  })
  // Modules run in the order of their imports.
  writeFileSync(join(outdir, WORKER_FILE), `import './${RUNTIME_FILE}'\nimport './${PROGRAM_FOLDER}${labEntry.name}.js'\n`)
  return metafile
}
