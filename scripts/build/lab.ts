// Bundles the laboratory for browsers: the simulator with the daemons, the replacement for Node, and the worker that loads both.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { InputOptions, OutputChunk, OutputOptions } from 'rolldown'
import { WORKER_FILE } from '../../dashboard/contract/lab-worker.ts'
import { bundle } from './bundle.ts'
import { builtins, embeddedXxhash, isRequired } from './externals.ts'
import { dist, separateEntries } from './manifest.ts'

/** The version stays undefined, because daemons send it to each other, and must send the same bytes as in `npm run sim`. */
const forBrowsers: InputOptions = { platform: 'browser', transform: { target: 'es2023' } }
const output: OutputOptions = { dir: join(dist, 'page', 'lab'), minify: true, sourcemap: 'hidden' }

export async function buildLab(): Promise<OutputChunk[]> {
  const chunks = await Promise.all([
    bundle({ ...forBrowsers, input: { runtime: separateEntries.labRuntime }, treeshake: true }, output),
    bundle({ ...forBrowsers, input: { main: separateEntries.lab }, plugins: [builtins, embeddedXxhash], external: isRequired }, output),
  ])
  // Modules run in the order of their imports.
  writeFileSync(join(dist, 'page', WORKER_FILE), "import './lab/runtime.js'\nimport './lab/main.js'\n")
  return chunks.flat()
}
