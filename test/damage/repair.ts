// Runs `objectstore fsck --repair` on a damaged server, and checks that its counts and its exit code tell the truth.
import { join } from 'node:path'
import { SERVER_FOLDER } from '../../src/datadir/server-folder.ts'
import type { Server } from './server.ts'
import type { Subject } from './subject.ts'

interface OsdReport {
  readonly errors: readonly { readonly kind: string; readonly detail: string; readonly repaired: boolean }[]
  readonly lost?: { readonly objects: number; readonly damagedObjects: number }
  readonly isLossListIncomplete?: boolean
}
export interface Repair {
  readonly code: number | null
  /** The last error that the repair has printed. */
  readonly said: string
  readonly report: OsdReport | undefined
  /** The number of the OSD's objects that are gone afterwards. Undefined if the store does not open. */
  readonly missing: number | undefined
}

/** Lists the objects in the OSD of a stopped server. A repair can move an object to another collection, so that is left out. */
export async function listStore(server: Server, dir = server.dir): Promise<string[] | undefined> {
  const { code, stdout } = await server.command('objectstore', 'list', join(dir, SERVER_FOLDER, 'osd.0'), '--format', 'json')
  if (code !== 0) return undefined
  return (JSON.parse(stdout) as Record<string, unknown>[]).map(({ namespace, name, snap, hash }) => [namespace, name, snap, hash].join(' '))
}

export async function runRepair(server: Server): Promise<Omit<Repair, 'missing'>> {
  const { code, stdout, stderr } = await server.command('objectstore', 'fsck', server.dir, '--repair', '--format', 'json')
  const reports = (stdout.startsWith('{') ? JSON.parse(stdout) : {}) as Record<string, OsdReport>
  const left = Object.values(reports).flatMap(({ errors }) => errors.filter(({ repaired }) => !repaired))
  return { code, said: left.at(-1)?.detail ?? stderr, report: reports['osd.0'] }
}

export async function countMissing({ server, storeObjects }: Subject): Promise<number | undefined> {
  const left = await listStore(server)
  if (!left) return undefined
  const counts = Map.groupBy(left, (name) => name)
  return (await storeObjects()).filter((name) => counts.get(name)?.pop() === undefined).length
}

/** @param unreadable the number of S3 objects that the server cannot read after the repair. */
export function judgeRepair({ code, report, missing = 0 }: Repair, unreadable: number): string[] {
  const truth = `${missing} objects of the OSD are gone, and ${unreadable} S3 objects cannot be read`
  const isLoss = missing + unreadable > 0
  if (isLoss && code === 0) return [`fsck exits with 0 although ${truth}`]
  if (!report?.lost) return isLoss ? [`fsck gives no count although ${truth}`] : []
  const { objects, damagedObjects } = report.lost
  // An object that has returned to an earlier version counts as lost, although it is still listed.
  const named = report.errors.filter(({ kind }) => kind === 'lost').length
  const isTooHigh = objects > missing + named
  const isTooLow = !report.isLossListIncomplete && (objects < missing || objects + damagedObjects < unreadable)
  const claim = `${report.isLossListIncomplete ? 'at least ' : ''}${objects} lost and ${damagedObjects} damaged objects`
  return isTooHigh || isTooLow ? [`fsck counts ${claim}, but ${truth}`] : []
}
