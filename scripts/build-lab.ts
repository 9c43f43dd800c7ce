// Bundles what a browser needs to run the laboratory's part of dist/: dashboard/lab/runtime in place of Node, and the worker that loads both.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build, type Metafile } from 'esbuild'
import { PROGRAM_FOLDER, WORKER_FILE } from '../dashboard/contract/lab-worker.ts'

/** Bundled with the program, whose chunks it shares: daemons of its own would be a third of the package. */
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
