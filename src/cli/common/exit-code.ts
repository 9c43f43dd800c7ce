// Exit codes: 0 for success and 2 for a usage error. A failed command exits like the corresponding Ceph program. `ceph`, `rbd` and
// `radosgw-admin` commands exit with the errno (2 ENOENT, 16 EBUSY, 22 EINVAL). `rados` and Sepiola's own commands exit with 1.
import { type ErrorCode, errno } from '../../base/errors.ts'

export const FAILED = 1
export const WRONG_USAGE = 2
/** A backup, restore, migration or salvage has finished, but some items are missing from its result. */
export const PARTIAL = 3

/** The commands that exit with 1 on failure: Sepiola's own commands and `rados`. */
const plain: ReadonlySet<string> = new Set([
  'up',
  'down',
  'join',
  'leave',
  'server',
  ...['install', 'print', 'uninstall', 'run'].map((verb) => `service ${verb}`),
  'backup',
  'cluster',
  'thrash',
  'lab',
  'test',
  'rados',
  'locate',
  'damage',
  'doctor',
  'migrate',
  'objectstore',
  'salvage',
  'crushtool',
  'rbd serve',
  'fs serve',
  'rgw serve',
])

/** Returns the errno of an error code, or 1 if the code is not an errno name. */
export const errnoOf = (code: unknown): number => errno[code as ErrorCode] ?? FAILED

/** Returns the exit code of a failed command. @param connected false if the command failed to connect. `ceph` exits with 1 in that case. */
export function failedCode(words: readonly string[], code: unknown, connected: boolean): number {
  const [first = '', second = ''] = words
  if (plain.has(first) || plain.has(`${first} ${second}`)) return FAILED
  return connected || first === 'rbd' || code === 'EACCES' ? errnoOf(code) : FAILED
}
