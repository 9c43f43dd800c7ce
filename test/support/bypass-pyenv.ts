// Bypasses pyenv's shims. Each shim runs a dozen shell scripts first, which costs a quarter of a second for every `aws` command.
import { spawnSync } from 'node:child_process'
import { delimiter, dirname, join } from 'node:path'

/** Returns the PATH with the folder of the real `aws` inserted before the folder of the shims. Without pyenv, the PATH is unchanged. */
export function bypassPyenvShims(path: string): string {
  const folder = dirname(spawnSync('pyenv', ['which', 'aws'], { encoding: 'utf8' }).stdout ?? '')
  const root = /^(.*)\/versions\/[^/]+\/bin$/.exec(folder)?.[1]
  if (root === undefined) return path
  return path
    .split(delimiter)
    .flatMap((entry) => (entry === join(root, 'shims') ? [folder, entry] : [entry]))
    .join(delimiter)
}
