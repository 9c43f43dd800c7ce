// Writes the type declarations to dist/types: one file for each export, and chunks for the types that several exports share.
// The TypeScript compiler declares every source file, and Rolldown keeps only the declarations that the exports reach.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { dts } from 'rolldown-plugin-dts'
import { bundle } from './bundle.ts'
import { declarationOf, declarations, dist, entryPoints, root } from './manifest.ts'

/** The compiler does not copy declaration files. */
const GENERATED = 'proto/generated/sepiola.d.ts'

async function declareEachFile(): Promise<void> {
  const args = ['node_modules/typescript/bin/tsc', '-p', 'tsconfig.build.json', '--outDir', declarations]
  const [code, signal] = await once(spawn(process.execPath, args, { cwd: root, stdio: 'inherit' }), 'exit')
  if (code !== 0) throw new Error(`the TypeScript compiler exited with ${code ?? signal}`)
  cpSync(join(root, GENERATED), join(declarations, GENERATED))
}

export async function buildTypes(): Promise<void> {
  await declareEachFile()
  const entries = Object.entries(entryPoints).map(([name, source]) => [name, declarationOf(source)])
  await bundle(
    {
      input: Object.fromEntries(entries),
      plugins: [dts({ dtsOnly: true, generator: 'oxc', tsconfig: false })],
      external: /^[@a-z][^:]*$|^node:/,
    },
    {
      dir: join(dist, 'types'),
      comments: true,
      keepNames: false,
      minifyInternalExports: false,
      // The declarations use Node's types, so they must be loaded even if the user's configuration does not list them.
      postBanner: '/// <reference types="node" />',
    },
  )
}
