// S3 faults of a gateway between whoever injects them and the gateway: in words, in run/faults.json, and how often each has happened. The file of faults
// is written by those who inject, the file of uses by the gateway alone: neither undoes what the other says.
import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { SepiolaError } from '../../src/base/mod.ts'
import type { S3Fault } from '../../src/rgw/mod.ts'

/** As it is kept: uses are counted by its id. */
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

export function readUses(path: string): FaultUses {
  if (!existsSync(path)) return {}
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as FaultUses
  } catch {
    return {}
  }
}

/** What is left of faults after their uses: those that have happened often enough are over. */
export const remainingFaults = (faults: readonly S3Fault[], uses: FaultUses): S3Fault[] =>
  faults.flatMap((fault) => {
    if (fault.times === undefined) return [fault]
    const times = fault.times - (isStoredFault(fault) ? (uses[fault.id] ?? 0) : 0)
    return times > 0 ? [{ ...fault, times }] : []
  })

/** With one more, if any; those of faults that are no more are forgotten. */
export const usesWith = (uses: FaultUses, faults: readonly S3Fault[], used?: S3Fault): FaultUses =>
  Object.fromEntries(
    faults.filter(isStoredFault).map(({ id }) => [id, (uses[id] ?? 0) + (used && isStoredFault(used) && used.id === id ? 1 : 0)]),
  )

/** As the command line takes it: s3 'PutObject photos/*' --status 503 --times 2. */
export function s3FaultText({ on, status, code, cut, half, after, delayMs, times }: S3Fault): string {
  const flags = [
    status !== undefined && `--status ${status}`,
    code !== undefined && `--code ${code}`,
    cut && '--cut',
    half && '--half',
    after && '--after',
    delayMs !== undefined && `--delay ${delayMs}`,
    times !== undefined && `--times ${times}`,
  ]
  return ['s3', `'${on}'`, ...flags.filter(Boolean)].join(' ')
}

/** @throws SepiolaError EINVAL for faults that no gateway takes, and for those of another daemon. */
export async function checkS3Faults(daemon: string, { s3 }: { readonly s3?: readonly S3Fault[] }): Promise<void> {
  if (!s3?.length) return
  if (!daemon.startsWith('rgw.'))
    throw new SepiolaError('EINVAL', `${daemon} answers no S3 requests: faults of S3 are for rgw.a and the like`)
  const { checkFault } = await import('../../src/rgw/mod.ts')
  for (const fault of s3) checkFault(fault)
}
