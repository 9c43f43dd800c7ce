// A model of `replication resync`. Each key gets a random history and random disturbances at the destination. Afterwards the key is equal
// or listed as failed, as the model predicts, and the destination has kept everything of its own.
import type { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { sized } from '../../../support/size.ts'
import { bucketPair, ruleTo, type Site, setRules, startSites, untilStatus } from './harness.ts'

const KEYS = sized({ long: 16, release: 200 })
const BypassGovernanceRetention = true
const today = Math.floor(Date.now() / 1000) * 1000
const retention = (days: number) => ({ Mode: 'GOVERNANCE', RetainUntilDate: new Date(today + days * 86_400_000) }) as const

let sites: [Site, Site]
beforeAll(async () => {
  sites = await startSites()
})
afterAll(() => Promise.all(sites.map((site) => site.stop())))

/** One key in one bucket. */
interface Place {
  readonly s3: S3
  readonly at: { readonly Bucket: string; readonly Key: string }
}
interface Expected {
  /** The IDs of what the destination has created itself, oldest first. */
  readonly foreign: string[]
  isRetainedLonger: boolean
}

async function list({ s3, at }: Place) {
  const { Versions = [], DeleteMarkers = [] } = await s3.listObjectVersions({ Bucket: at.Bucket, Prefix: at.Key })
  const ids = [...Versions, ...DeleteMarkers].map(({ VersionId }) => VersionId)
  return { Versions, DeleteMarkers, ids, current: Versions.find(({ IsLatest }) => IsLatest)?.ETag }
}
async function describe({ s3, at }: Place, VersionId: string | undefined) {
  const { ObjectLockLegalHoldStatus: hold, ObjectLockRetainUntilDate: until } = await s3.headObject({ ...at, VersionId })
  return { tags: (await s3.getObjectTagging({ ...at, VersionId })).TagSet, isHeld: hold === 'ON', until }
}

async function write({ s3, at }: Place, random: SimRandom): Promise<void> {
  for (let n = 0, count = 1 + random.below(4); n < count; n++) {
    const { Mode, RetainUntilDate } = retention(2)
    const lock = random.chance(0.4) && { ObjectLockMode: Mode, ObjectLockRetainUntilDate: RetainUntilDate }
    const more = {
      ...lock,
      ...(random.chance(0.3) && ({ ObjectLockLegalHoldStatus: 'ON' } as const)),
      ...(random.chance(0.5) && { Tagging: `n=${n}` }),
    }
    await (n > 0 && random.chance(0.4) ? s3.deleteObject(at) : s3.putObject({ ...at, Body: `${at.Key} ${n}`, ...more }))
  }
}

async function disturb(source: Place, place: Place, random: SimRandom): Promise<Expected> {
  const { s3, at } = place
  const expected: Expected = { foreign: [], isRetainedLonger: false }
  const { Versions, DeleteMarkers } = await list(place)
  const version = { ...at, VersionId: random.pick(Versions).VersionId }
  const hold = (Status: 'ON' | 'OFF') => s3.putObjectLegalHold({ ...version, LegalHold: { Status } })
  if (random.chance(0.4)) await s3.putObjectTagging({ ...version, Tagging: { TagSet: random.pick([[], [{ Key: 'other', Value: '1' }]]) } })
  const { isHeld, until } = await describe(place, version.VersionId)
  if (random.chance(0.15)) {
    await s3.putObjectRetention({ ...version, Retention: retention(3) })
    return { ...expected, isRetainedLonger: true }
  }
  if (random.chance(0.4)) await hold(isHeld ? 'OFF' : 'ON')
  if (until && random.chance(0.5)) await s3.putObjectRetention({ ...version, Retention: retention(1), BypassGovernanceRetention })
  if (random.chance(0.3)) await hold('OFF').then(() => s3.deleteObject({ ...version, BypassGovernanceRetention }))
  if (DeleteMarkers.length > 0 && random.chance(0.4)) await s3.deleteObject({ ...at, VersionId: random.pick(DeleteMarkers).VersionId })
  // The previous release did not replicate this removal, which leaves a stale marker.
  const { buckets, objects } = sites[0].rgw.store
  for (const { VersionId: versionId } of (await list(source)).DeleteMarkers)
    if (random.chance(0.4)) await objects.remove(await buckets.get(source.at.Bucket), at.Key, undefined, { versionId, isLocal: true })
  if (random.chance(0.15)) expected.foreign.push((await s3.putObject({ ...at, Body: 'foreign' })).VersionId ?? '')
  if (random.chance(0.15)) expected.foreign.push((await s3.deleteObject(at)).VersionId ?? '')
  return expected
}

async function check(source: Place, place: Place, { foreign, isRetainedLonger }: Expected, keepsIds: boolean, isReported: boolean) {
  const [own, far] = [await list(source), await list(place)]
  const { Key } = place.at
  expect(far.ids, Key).toEqual(expect.arrayContaining(foreign))
  if (keepsIds) expect(far.ids.toSorted(), Key).toEqual([...own.ids, ...foreign].sort())
  // Sepiola cannot make an older version current.
  const isShadowed = keepsIds && foreign.length > 0 && far.current !== own.current
  expect(isReported, Key).toBe(isShadowed || isRetainedLonger)
  if (!isShadowed) expect(far.current, Key).toBe(own.current)
  for (const { VersionId, ETag } of own.Versions) {
    const copy = far.Versions.find((version) => version.ETag === ETag)
    expect(copy, Key).toBeDefined()
    const wanted = await describe(source, VersionId)
    const found = await describe(place, copy?.VersionId)
    expect(found, Key).toEqual(isRetainedLonger ? { ...wanted, until: found.until } : wanted)
  }
}

test.each(['other', 'plain', ''])("a resync to the target '%s' repairs or reports each difference", async (target) => {
  const [here] = sites
  const { Bucket, copy, far, destination } = await bucketPair(sites, target, { locked: true })
  await setRules(here.s3, Bucket, [ruleTo(destination)])
  const keys = Array.from({ length: KEYS }, (_, seed) => {
    const Key = `seed ${seed}.`
    return {
      random: new SimRandom(seed, target),
      source: { s3: here.s3, at: { Bucket, Key } },
      place: { s3: far, at: { Bucket: copy, Key } },
    }
  })
  for (const { source, random } of keys) await write(source, random)
  await untilStatus(here, Bucket, { pending: 0, failed: 0 })
  const disturbed = await Promise.all(keys.map(async (key) => ({ ...key, expected: await disturb(key.source, key.place, key.random) })))
  const resync = async (): Promise<Set<string>> => {
    await here.admin.run(`replication resync --bucket ${Bucket}`)
    await untilStatus(here, Bucket)
    return new Set((await here.admin.run(`replication failures --bucket ${Bucket}`)).map(({ key }: { key: string }) => key))
  }
  const reported = await resync()
  for (const { source, place, expected } of disturbed) await check(source, place, expected, target !== 'plain', reported.has(place.at.Key))
  const everything = () => list({ s3: far, at: { Bucket: copy, Key: '' } })
  const repaired = await everything()
  expect([await resync(), await everything()]).toEqual([reported, repaired])
})
