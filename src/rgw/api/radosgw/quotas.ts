// Reads a quota from a call's parameters or from its JSON body.

import { jsonOrUndefined } from '../../../base/mod.ts'
import type { QuotaChange } from '../../service/admin/quotas.ts'
import { type AdminCall, invalidArgument } from './call.ts'

export const QUOTA_PARAMETERS = 'enabled max-size max-size-kb max-objects'
const fields = { enabled: 'boolean', check_on_raw: 'boolean', max_size: 'number', max_size_kb: 'number', max_objects: 'number' }

/** Checks that a value is an object with only these fields, each of its type. */
function objectOf(value: unknown, types: Readonly<Record<string, string>>): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw invalidArgument('invalid quota: expected a JSON object')
  for (const [name, field] of Object.entries(value)) {
    if (!Object.hasOwn(types, name)) throw invalidArgument(`unknown quota field '${name}': expected ${Object.keys(types).join(', ')}`)
    if (typeof field !== types[name]) throw invalidArgument(`invalid quota field '${name}': expected a JSON ${types[name]}`)
  }
  return value as Record<string, unknown>
}

function documentOf({ body, params }: Pick<AdminCall, 'body' | 'params'>): unknown {
  if (QUOTA_PARAMETERS.split(' ').some((name) => params.has(name)))
    throw invalidArgument('the quota is given both in the parameters and in the body; send only one of them')
  const document = jsonOrUndefined(body)
  if (document === undefined) throw invalidArgument('invalid quota: the body is not JSON')
  return document
}

/** A document replaces the whole quota. */
function quotaIn(value: unknown): QuotaChange {
  const given = objectOf(value, fields) as Partial<
    Record<'max_size' | 'max_size_kb' | 'max_objects', number> & Record<'enabled' | 'check_on_raw', boolean>
  >
  if (given.check_on_raw) throw invalidArgument('check_on_raw is not supported: a quota counts the exact size of each object')
  const maxSize = given.max_size ?? (given.max_size_kb ?? -1) * 1024
  return { enabled: given.enabled ?? false, maxSize, maxObjects: given.max_objects ?? -1 }
}

/** Parameters change only the fields that they name. As in Ceph, `max-size-kb` takes precedence. @throws ServiceError InvalidArgument. */
export function quotaChangeOf(call: Pick<AdminCall, 'body' | 'params'>): QuotaChange {
  const { body, params } = call
  if (body !== '') return quotaIn(documentOf(call))
  const [bytes, kib] = [params.integer('max-size'), params.integer('max-size-kb')]
  // A quota without a size limit is shown as -1 bytes and 0 KiB. A client that sends it back must not forbid all writes.
  const isUnlimited = bytes !== undefined && bytes < 0 && kib === 0
  return {
    enabled: params.flag('enabled'),
    maxSize: kib === undefined || isUnlimited ? bytes : kib * 1024,
    maxObjects: params.integer('max-objects'),
  }
}

/** Reads a document that has both quotas of a user. @throws ServiceError InvalidArgument. */
export function bothQuotasOf(call: Pick<AdminCall, 'body' | 'params'>): Record<'quota' | 'bucketQuota', QuotaChange | undefined> {
  if (call.body === '') throw invalidArgument("the parameter 'quota-type' is required: expected user or bucket")
  const { user_quota: quota, bucket_quota: bucketQuota } = objectOf(documentOf(call), { user_quota: 'object', bucket_quota: 'object' })
  return {
    quota: quota === undefined ? undefined : quotaIn(quota),
    bucketQuota: bucketQuota === undefined ? undefined : quotaIn(bucketQuota),
  }
}
