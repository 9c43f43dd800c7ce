// Warns the operator about access that is wider than a user of MinIO expects. Each warning is limited, so that requests cannot flood the log.
import { type Grant, isPublicAcl } from '../../access/acl.ts'
import { accessUnder } from '../../storage/buckets/access.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { Store } from '../store.ts'
import type { S3Call } from './call.ts'

const PROXY_INTERVAL_MS = 3_600_000
const BUCKETS_MAX = 10_000

const publicBuckets = new WeakMap<Store, Set<string>>()
const proxyWarnedMs = new WeakMap<Store, Map<string, number>>()

/** Warns about the first public ACL that this gateway accepts in a bucket, if it has an effect. */
export function notePublicAcl({ id, store, options }: S3Call, bucket: Bucket, grants: readonly Grant[]): void {
  if (!isPublicAcl(grants) || accessUnder(options, bucket).ignorePublicAcls) return
  const warned = publicBuckets.get(store) ?? new Set()
  if (warned.has(bucket.id)) return
  if (warned.size >= BUCKETS_MAX) warned.clear()
  publicBuckets.set(store, warned.add(bucket.id))
  store.context.log.warn(
    { id, bucket: bucket.name },
    "a request sets a public ACL, which opens data to everybody; to ignore such ACLs as MinIO does, run 'sepiola config set client.rgw rgw_ignore_public_acls true'",
  )
}

const ADDRESS_WARNINGS = {
  unlisted:
    "a policy compares aws:SourceIp with a proxy's address, which is the same for every client; if this is your proxy, add its address to SEPIOLA_TRUSTED_PROXIES",
  unknown:
    "a policy needs aws:SourceIp, but the client's address is unknown; a trusted proxy must set X-Forwarded-For, and X-Real-IP and Forwarded must not name another client",
}

/** Call it when a policy reads aws:SourceIp. It warns once an hour if that is unknown, or is the address of a proxy. */
export function noteAddressCondition({ id, store, access: { peer } }: S3Call): void {
  const kind = peer.address === undefined ? 'unknown' : peer.isUnlistedProxy && 'unlisted'
  if (!kind) return
  const { env, log } = store.context
  const nowMs = env.clock.monotonic()
  const warnedMs = proxyWarnedMs.get(store) ?? new Map<string, number>()
  if (nowMs - (warnedMs.get(kind) ?? Number.NEGATIVE_INFINITY) < PROXY_INTERVAL_MS) return
  proxyWarnedMs.set(store, warnedMs.set(kind, nowMs))
  log.warn({ id, address: peer.address }, ADDRESS_WARNINGS[kind])
}
