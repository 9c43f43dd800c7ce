// Formatting, storage and use counts of injected S3 faults. Only the injecting process writes run/faults.json, and only the gateway writes
// its file of use counts, so neither overwrites the other's changes.
import { randomUUID } from 'node:crypto'
import { jsonOrUndefined, SepiolaError } from '../../src/base/mod.ts'
import { readRunFile } from '../../src/env/node/mod.ts'
import type { S3Fault } from '../../src/rgw/mod.ts'

/** A stored fault. Its uses are counted by id. */
export interface StoredS3Fault extends S3Fault {
  readonly id: string
}
export type FaultUses = Readonly<Record<string, number>>

export const stored = ({ on, status, code, cut, half, after, delayMs, times }: S3Fault): StoredS3Fault => ({
  id: randomUUID(),
  on,
  status,
  code,
  cut,
  half,
  after,
  delayMs,
  times,
})

export const isStoredFault = (value: unknown): value is StoredS3Fault =>
  typeof value === 'object' &&
  value !== null &&
  typeof (value as StoredS3Fault).id === 'string' &&
  typeof (value as S3Fault).on === 'string'

export const readUses = (path: string): FaultUses => (jsonOrUndefined(readRunFile(path) ?? '{}') ?? {}) as FaultUses

/** Subtracts the uses from each fault's `times`, and drops the faults that are used up. */
export const remainingFaults = (faults: readonly S3Fault[], uses: FaultUses): S3Fault[] =>
  faults.flatMap((fault) => {
    if (fault.times === undefined) return [fault]
    const times = fault.times - (isStoredFault(fault) ? (uses[fault.id] ?? 0) : 0)
    return times > 0 ? [{ ...fault, times }] : []
  })

/** Returns the counts with `used` incremented, and without the faults that no longer exist. */
export const usesWith = (uses: FaultUses, faults: readonly S3Fault[], used?: S3Fault): FaultUses =>
  Object.fromEntries(
    faults.filter(isStoredFault).map(({ id }) => [id, (uses[id] ?? 0) + (used && isStoredFault(used) && used.id === id ? 1 : 0)]),
  )

/** Returns the flags with which `sepiola cluster inject` describes the effect of a fault. */
export function s3FaultFlags({ status, code, cut, half, after, delayMs, times }: S3Fault): string[] {
  return Object.entries({ status, code, cut, half, after, delay: delayMs, times }).flatMap(([name, value]) => {
    if (value === undefined || value === false) return []
    return value === true ? [`--${name}`] : [`--${name}`, String(value)]
  })
}

/** Formats a fault in command-line syntax: s3 'PutObject photos/*' --status 503 --times 2. */
export const s3FaultText = (fault: S3Fault): string => ['s3', `'${fault.on}'`, ...s3FaultFlags(fault)].join(' ')

/** Validates the S3 faults for a daemon. @throws SepiolaError EINVAL if a fault is invalid or the daemon is not a gateway. */
export async function checkS3Faults(daemon: string, { s3 }: { readonly s3?: readonly S3Fault[] }): Promise<void> {
  if (!s3?.length) return
  if (!daemon.startsWith('rgw.'))
    throw new SepiolaError('EINVAL', `cannot inject S3 faults into ${daemon}: they apply only to gateways, such as rgw.a`)
  const { checkFault } = await import('../../src/rgw/mod.ts')
  for (const fault of s3) checkFault(fault)
}
