// The environment variables of the workers, and of the programs that tests start.
import { spawnSync } from 'node:child_process'
import { delimiter, dirname, join } from 'node:path'
import { root } from './places.ts'

/**
 * Returns the PATH with the folder of the real `aws` before the folder of pyenv's shims. Each shim runs a dozen shell scripts first, which
 * costs a quarter of a second.
 */
function bypassPyenvShims(path: string): string {
  const folder = dirname(spawnSync('pyenv', ['which', 'aws'], { encoding: 'utf8' }).stdout ?? '')
  const pyenv = /^(.*)\/versions\/[^/]+\/bin$/.exec(folder)?.[1]
  if (pyenv === undefined) return path
  return path
    .split(delimiter)
    .flatMap((entry) => (entry === join(pyenv, 'shims') ? [folder, entry] : [entry]))
    .join(delimiter)
}

/** The programs of `.ci/install-clients` that samples and tests call by name. */
const installed = ['minio-server', 'minio-client', 'powershell', 'caddy', 'nginx', 'traefik'].map((name) =>
  join(root, '.tmp/clients', name, 'bin'),
)

export const variables = {
  PATH: [...installed, bypassPyenvShims(process.env['PATH'] ?? '')].join(delimiter),
  // Types are stripped from each source once, not by every worker and every process that runs the sources.
  NODE_COMPILE_CACHE: join(root, 'node_modules/.cache'),
  // Starting a process copies the worker's page tables. With 1 GB of buffers, huge pages reduce that from 80 ms to 10 ms.
  GLIBC_TUNABLES: `glibc.malloc.hugetlb=1:glibc.malloc.mmap_threshold=${32 << 20}:glibc.malloc.trim_threshold=${256 << 20}`,
  // Many CI images forbid Python to keep bytecode, so that every start of a client would compile its modules again.
  PYTHONDONTWRITEBYTECODE: '',
  PYTHONPYCACHEPREFIX: join(root, 'node_modules/.cache/python'),
}
