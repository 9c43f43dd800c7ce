// The syncs that a recording can make fail, and the request that tells record.c to fail the next of them.
import { lstatSync, symlinkSync } from 'node:fs'
import { constants } from 'node:os'
import type { ApiName } from './content.ts'

interface Target {
  /** The paths within the data directory, as an extended pattern of fnmatch. */
  readonly pattern: string
  /** What makes a server sync such a file. */
  readonly during: 'load' | 'restart' | 'first start'
  /** A sync with less to write succeeds. */
  readonly dirtyBytesMin?: number
}

const ofStore = <Daemon extends string>(daemon: Daemon, folder: string) =>
  ({
    [`${daemon}-log`]: { pattern: `${folder}/*.log`, during: 'load' },
    [`${daemon}-log-copy`]: { pattern: `${folder}/recovery/*.log`, during: 'load' },
    [`${daemon}-table`]: { pattern: `${folder}/*.ldb`, during: 'load' },
    [`${daemon}-manifest`]: { pattern: `${folder}/MANIFEST-*`, during: 'load' },
    [`${daemon}-parity-or-point`]: { pattern: `${folder}/recovery/!(*.log)`, during: 'load' },
    [`${daemon}-table-at-start`]: { pattern: `${folder}/*.ldb`, during: 'restart' },
    [`${daemon}-manifest-at-start`]: { pattern: `${folder}/MANIFEST-*`, during: 'restart' },
    [`${daemon}-current`]: { pattern: `${folder}/*.dbtmp`, during: 'restart' },
  }) satisfies Record<string, Target>

export const SYNC_TARGETS: Readonly<Record<string, Target>> = {
  block: { pattern: 'osd.0/block', during: 'load' },
  // So much is written only with data that goes directly to its own blocks.
  'block-data': { pattern: 'osd.0/block', during: 'load', dirtyBytesMin: 512 << 10 },
  'block-at-creation': { pattern: 'osd.0/block*', during: 'first start' },
  ...ofStore('osd', 'osd.0/db'),
  ...ofStore('mon', 'mon.a/store.db'),
  layout: { pattern: 'cluster.json*', during: 'first start' },
  keyring: { pattern: 'keyring*', during: 'first start' },
  'daemon-keyring': { pattern: '*/keyring*', during: 'first start' },
  'osd-identity': { pattern: 'osd.0/osd.json*', during: 'first start' },
}
/** These interfaces write to every file of a server. */
export const FAILED_SYNC_APIS: readonly ApiName[] = ['rados', 's3', 'mon']
const SYNC_ERRORS = ['ENOSPC', 'EIO'] as const

export interface FailedSync {
  /** A name in SYNC_TARGETS. */
  readonly target: string
  readonly error: (typeof SYNC_ERRORS)[number]
}

export const allFailedSyncs = (targets = Object.keys(SYNC_TARGETS)): FailedSync[] =>
  targets.flatMap((target) => SYNC_ERRORS.map((error) => ({ target, error })))
export const targetOf = ({ target }: FailedSync): Target => SYNC_TARGETS[target] as Target

/** The request is a symbolic link, which appears with its whole text at once. The process that fails a sync removes it. */
export function requestFailure(link: string, failure: FailedSync): void {
  const { pattern, dirtyBytesMin = 1 } = targetOf(failure)
  symlinkSync(`${constants.errno[failure.error]} ${dirtyBytesMin} ${pattern}`, link)
}
export const isPending = (link: string): boolean => lstatSync(link, { throwIfNoEntry: false }) !== undefined
