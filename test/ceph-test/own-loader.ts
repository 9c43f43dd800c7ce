// An unpacked program normally runs as an argument of its dynamic loader, so it cannot start itself again through /proc/self/exe.
// This module makes a copy that names the unpacked loader as its interpreter.
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/** Relative to the working directory, because it must fit into the place of the original path. */
const LOADER = './ld.so'

/** @param wrapper the script that `.ci/install-ceph-test` wrote. @returns a program that must run in `dir`. */
export function withOwnLoader(wrapper: string, dir: string): { path: string; env: NodeJS.ProcessEnv } {
  const [, loader, , libraries, program] = readFileSync(wrapper, 'utf8').split('\n')[1]?.split(' ') ?? []
  if (!loader || !program) throw new Error(`${wrapper} does not name a loader and a program`)
  const bytes = readFileSync(program)
  const at = bytes.lastIndexOf('/lib', bytes.indexOf(basename(loader)))
  bytes.fill(0, at, bytes.indexOf(0, at)).write(LOADER, at)
  const path = join(dir, basename(program))
  writeFileSync(path, bytes, { mode: 0o755 })
  symlinkSync(loader, join(dir, LOADER))
  return { path, env: { LD_LIBRARY_PATH: libraries } }
}
