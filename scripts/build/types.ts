// Writes the type declarations to dist/types, with the TypeScript compiler.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { dist, entryPoints, root } from './manifest.ts'

/** The compiler does not copy declaration files. */
const GENERATED = 'proto/generated/sepiola.d.ts'

export async function buildTypes(): Promise<void> {
  const tsc = spawn(process.execPath, ['node_modules/typescript/bin/tsc', '-p', 'tsconfig.build.json'], { cwd: root, stdio: 'inherit' })
  const [code, signal] = await once(tsc, 'exit')
  if (code !== 0) throw new Error(`the TypeScript compiler exited with ${code ?? signal}`)
  cpSync(join(root, GENERATED), join(dist, 'types', GENERATED))
  for (const source of Object.values(entryPoints)) {
    const file = join(dist, 'types', source.replace('.ts', '.d.ts'))
    // The declarations use Node's types, so they must be loaded even if the user's configuration does not list them.
    writeFileSync(file, `/// <reference types="node" />\n${readFileSync(file, 'utf8')}`)
  }
}
