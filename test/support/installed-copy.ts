// Installs the built package into a folder without npm. It is copied, because test runners treat a linked package as the user's own code.
import { cpSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { manifest, root } from '../../scripts/build/manifest.ts'

/** The dependencies, the other packages of their scopes, and Vitest are linked from the checkout. */
export function installCopy(home: string): void {
  const modules = join(home, 'node_modules')
  for (const part of ['dist', 'package.json']) cpSync(join(root, part), join(modules, 'sepiola', part), { recursive: true })
  const folders = new Set(Object.keys(manifest.dependencies).map((name) => name.split('/')[0] as string))
  for (const name of folders.add('vitest')) symlinkSync(join(root, 'node_modules', name), join(modules, name))
}
