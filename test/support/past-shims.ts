// Finds the programs of pyenv's Python without its shims: each of those runs a dozen shell scripts first, a quarter of a second for every `aws`.
import { spawnSync } from 'node:child_process'
import { delimiter, dirname, join } from 'node:path'

/** @returns the PATH with the folder to which the shim of `aws` leads before that of the shims; without pyenv, the PATH as it is. */
export function pastShims(path: string): string {
  const folder = dirname(spawnSync('pyenv', ['which', 'aws'], { encoding: 'utf8' }).stdout ?? '')
  const root = /^(.*)\/versions\/[^/]+\/bin$/.exec(folder)?.[1]
  if (root === undefined) return path
  return path
    .split(delimiter)
    .flatMap((entry) => (entry === join(root, 'shims') ? [folder, entry] : [entry]))
    .join(delimiter)
}
