// Records the public interface of a release in test/api/releases: `node test/api/record-release.ts NAME BUILT-CHECKOUT`.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'
import { Extractor, ExtractorConfig } from '@microsoft/api-extractor'
import { COMPILER_OPTIONS, entriesOf } from './compiler.ts'
import { runtimeMembers } from './runtime-members.ts'

/** API Extractor's rollup of all declarations, with a namespace for each entry. */
function rollup(root: string, scratch: string): Buffer {
  const [input, output] = [join(scratch, 'entries.d.ts'), join(scratch, 'rollup.d.ts')]
  const lines = entriesOf(root).map(
    ({ name, declarations }) => `import * as ${name} from '${declarations.replace(/\.d\.ts$/, '.js')}'\nexport { ${name} }\n`,
  )
  writeFileSync(input, lines.join(''))
  const config = ExtractorConfig.prepare({
    configObjectFullPath: undefined,
    packageJsonFullPath: join(root, 'package.json'),
    configObject: {
      projectFolder: root,
      mainEntryPointFilePath: input,
      newlineKind: 'lf',
      compiler: { overrideTsconfig: { files: [input], compilerOptions: COMPILER_OPTIONS } },
      dtsRollup: { enabled: true, untrimmedFilePath: output },
    },
  })
  if (!Extractor.invoke(config, { localBuild: true }).succeeded) throw new Error(`API Extractor failed on ${root}`)
  return readFileSync(output)
}

const [release, checkout] = process.argv.slice(2)
if (!release || !checkout) throw new Error('usage: node test/api/record-release.ts NAME BUILT-CHECKOUT')
const root = resolve(checkout)
const base = join(import.meta.dirname, 'releases', release)
const scratch = mkdtempSync(join(tmpdir(), 'sepiola-api-'))
try {
  writeFileSync(`${base}.d.ts.gz`, gzipSync(rollup(root, scratch), { level: 9 }))
} finally {
  rmSync(scratch, { recursive: true })
}
writeFileSync(`${base}.runtime.txt`, `${(await runtimeMembers(root)).join('\n')}\n`)
const { commandTable } = await import(pathToFileURL(join(root, 'src/cli/completion/table.ts')).href)
const { loadAll } = await import(pathToFileURL(join(root, 'src/cli/top-level.ts')).href)
writeFileSync(`${base}.commands.txt`, `${await commandTable(loadAll)}\n`)
