// The one adapter that reads Sepiola's own messages. Records and replies of earlier releases have no causes (causes.ts), only text. The
// patterns here are the wording of those releases, so they must not follow a change of today's messages.
import type { Cause, RefusalReason } from './causes.ts'

const OF_EXITS: readonly (readonly [RegExp, Cause])[] = [
  [/has been removed from the cluster/, { kind: 'monitor-removed' }],
  [/these files do not belong together/, { kind: 'mixed-files' }],
  [/objectstore fsck/, { kind: 'repair-advised' }],
  [/\(injected\)/, { kind: 'injected' }],
  [/EADDRINUSE|port \d+ on \S+ is in use/, { kind: 'port-in-use' }],
]

/** Returns the causes of the error with which a daemon exited. @param folder the daemon's own folder. */
export function causesInExit(text: string, folder: string): Cause[] {
  const causes = OF_EXITS.flatMap(([pattern, cause]) => (pattern.test(text) ? [cause] : []))
  if (text.includes(folder)) causes.push({ kind: 'own-data' })
  if (text.includes(`cannot use ${folder}:`)) causes.push({ kind: 'folder-denied' })
  return causes
}

const OF_REFUSALS: Readonly<Record<RefusalReason, string>> = {
  'always-on': 'always-on',
  'erasure-coded-size': 'size of an erasure-coded pool',
  'inapplicable-variable': 'is not applicable',
  'invalid-role': 'invalid MDS role',
  'last-monitor': 'it is the last monitor',
  'no-such-crush-type': 'CRUSH type',
  'no-such-profile': 'unknown erasure code profile',
  'osd-exists': 'already exists',
  'pgp-num-too-large': 'must not be greater than pg_num',
  'unset-variable': 'is not set on pool',
}

/** Whether a monitor's reply gives this reason. */
export const givesReason = (outs: string, reason: RefusalReason): boolean => outs.includes(OF_REFUSALS[reason])

/** Whether a monitor's reply says that its release does not have the command. */
export const lacksCommand = (outs: string): boolean => outs.startsWith('command not known')

/** Removes the last section, which is about the upgrade, from a monitor's plain `status`. */
export const withoutUpgradeSection = (status: string): string => status.split('\n  upgrade:\n', 1)[0] as string
