// Exit codes: 0 done, 2 a wrong command line. A command that failed ends as Ceph's program of that name does: `ceph`, `rbd` and `radosgw-admin` with the
// errno (2 ENOENT, 16 EBUSY, 22 EINVAL), `rados` with 1, and so do Sepiola's own.
import { type ErrorCode, errno } from '../../base/errors.ts'

export const FAILED = 1
export const WRONG_USAGE = 2

/** Programs of Sepiola's own, and `rados`. All other first words are Ceph's. */
const plain: ReadonlySet<string> = new Set([
  'up',
  'down',
  'join',
  'leave',
  'cluster',
  'thrash',
  'lab',
  'test',
  'rados',
  'locate',
  'objectstore',
  'crushtool',
  'rbd serve',
  'fs serve',
])

/** A code that is no errno's counts as 1. */
export const errnoOf = (code: unknown): number => errno[code as ErrorCode] ?? FAILED

/** @param connected false: the command got no further than looking for the cluster, which `ceph` tells by the sentence alone. */
export function failedCode(words: readonly string[], code: unknown, connected: boolean): number {
  const [first = '', second = ''] = words
  if (plain.has(first) || plain.has(`${first} ${second}`)) return FAILED
  return connected || first === 'rbd' || code === 'EACCES' ? errnoOf(code) : FAILED
}
