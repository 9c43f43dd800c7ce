// Builds dist/, unless it is up to date. With --no-types, it omits the type declarations. docs/internals/package.md describes the result.
import { rmSync } from 'node:fs'
import { declareBundled } from './build/bundled.ts'
import { hashSources, isFresh, noteBuilt } from './build/fresh.ts'
import { buildLab } from './build/lab.ts'
import { dist, root } from './build/manifest.ts'
import { buildPage } from './build/page.ts'
import { buildProgram } from './build/program.ts'
import { buildTypes } from './build/types.ts'
import { generateCodecs } from './gen-proto.ts'

await generateCodecs()
const withTypes = !process.argv.includes('--no-types')
const sources = `${hashSources(root)}${withTypes ? '' : ' without types'}`
if (!isFresh(dist, sources)) {
  rmSync(dist, { recursive: true, force: true })
  const [program, lab, pageFiles] = await Promise.all([buildProgram(), buildLab(), buildPage(), withTypes && buildTypes()])
  declareBundled([...[...program, ...lab].flatMap(({ moduleIds }) => moduleIds), ...pageFiles])
  noteBuilt(dist, sources)
}
