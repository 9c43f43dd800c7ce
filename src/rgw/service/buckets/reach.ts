// Tells where in a bucket a caller can work, so that the dashboard offers what can succeed. It authorizes nothing.
//
// A policy can allow an action for only some keys, and a question about a folder names no key. So the patterns in the caller's policies serve
// as sample keys, since each pattern matches its own text. Conditions on a request's headers or an object's tags are assumed to hold.

import { rethrowUnless } from '../../../base/mod.ts'
import { resourceNames } from '../../access/accounts.ts'
import { Budget, REQUEST_STEPS } from '../../access/policies/budget.ts'
import { type Keys, Pattern } from '../../access/policies/pattern.ts'
import type { PendingValues, Statement } from '../../access/policies/policy.ts'
import { EvaluationError } from '../../access/policies/policy-error.ts'
import { includes } from '../../access/principal-match.ts'
import { Query } from '../../http/request.ts'
import { accessUnder } from '../../storage/buckets/access.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { decisionOf } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'
import { requestKeys } from '../calls/condition-key-values.ts'

const SAMPLES_MAX = 100
const ARN_START = 'arn:aws:s3:::'
const unknownValues: PendingValues = {
  isKey: (name) => /^(s3:|aws:requesttag|aws:tagkeys)/.test(name) && name !== 's3:prefix' && name !== 's3:delimiter',
  isObject: false,
}

/** A statement that cannot be evaluated allows nothing. */
function unlessInvalid(find: () => string[]): string[] {
  try {
    return find()
  } catch (error) {
    return rethrowUnless(error, (thrown) => thrown instanceof EvaluationError) ?? []
  }
}

/** Returns the patterns of keys and of listed prefixes that a statement has for a bucket, with their variables substituted. */
function keysIn({ resources = [], conditions }: Statement, bucket: string, keys: Keys, budget: Budget): string[] {
  const { resource } = resourceNames(bucket)
  const named = resources.flatMap((pattern) => {
    const key = /\/(.*)/s.exec(pattern.text(keys, budget) ?? '')?.[1] ?? ''
    return [resource, `${resource}/${key}`].some((one) => pattern.matches(one, keys, budget)) ? [key] : []
  })
  if (named.length === 0) return []
  const prefixes = conditions
    .filter(({ key }) => key === 's3:prefix')
    .flatMap(({ values, variables }) => values.map((value) => new Pattern(value, variables.length > 0).text(keys, budget) ?? ''))
  return [...named, ...prefixes]
}

export class Reach {
  readonly #call: S3Call
  readonly #bucket: Bucket
  /** Only statements that apply to the caller contribute, because a bucket's policy can name other users' folders. */
  readonly #samples: readonly string[]

  constructor(call: S3Call, bucket: Bucket) {
    const budget = new Budget(REQUEST_STEPS)
    const { requester } = call.access
    const keys = requestKeys(call, { action: 's3:ListBucket', bucket })
    const policies = [...(requester.sessionPolicies ?? []), ...requester.policies, accessUnder(call.options, bucket).policy]
    const samples = policies
      .flatMap((policy) => policy?.statements.filter(({ effect }) => effect === 'Allow') ?? [])
      .flatMap((one) =>
        unlessInvalid(() =>
          !one.principals || includes(one.principals, requester, 'narrow', budget) ? keysIn(one, bucket.name, keys, budget) : [],
        ),
      )
    this.#call = { ...call, bucket: bucket.name, key: '', access: { ...call.access, budget } }
    this.#bucket = bucket
    this.#samples = [...new Set(samples)].slice(0, SAMPLES_MAX)
  }

  #decide(action: string, key: string, query: Record<string, string> = {}) {
    const call = { ...this.#call, query: new Query(Object.entries(query)) }
    return decisionOf(call, this.#bucket, { action, key }, undefined, unknownValues)
  }

  onBucket(action: string): boolean {
    return this.#decide(action, '').allowed
  }

  onListing(action: string, prefix: string): boolean {
    return this.#decide(action, '', { prefix, delimiter: '/' }).allowed
  }

  /** Whether the action is allowed for some name directly in the folder. */
  onObjects(action: string, prefix: string): boolean {
    // Where ACLs open a bucket to the caller, each object's own ACL decides who reads it.
    if (action === 's3:GetObject' && this.#decide('s3:ListBucket', '').byAcl !== undefined) return true
    const names = new Set(['*', ...this.#samples.map((key) => key.slice(key.lastIndexOf('/') + 1) || '*')])
    return names.values().some((name) => this.#decide(action, prefix + name).allowed)
  }

  /** Returns the folders that the policies name, and in which the caller can list, read or write. */
  folders(): string[] {
    // A pattern such as `ann*` covers the folder `ann/`.
    const named = this.#samples.map((key) => /^[^*?]*\//.exec(key.replace(/(?<=[\p{L}\p{N}])\*$/u, '/'))?.[0] ?? '')
    const isUsable = (prefix: string): boolean =>
      this.onListing('s3:ListBucket', prefix) || ['s3:GetObject', 's3:PutObject'].some((action) => this.onObjects(action, prefix))
    return [...new Set(named)].filter((prefix) => prefix !== '' && isUsable(prefix)).sort()
  }
}

/** Whether the caller may create a bucket of some name. */
export function mayCreateBucket(call: S3Call): boolean {
  const { policies, sessionPolicies = [] } = call.access.requester
  const action = 's3:CreateBucket'
  const keys = requestKeys(call, { action, bucket: undefined })
  const names = [...sessionPolicies, ...policies]
    .flatMap(({ statements }) => statements.flatMap(({ resources = [] }) => resources))
    .flatMap((pattern) => unlessInvalid(() => pattern.text(keys)?.slice(ARN_START.length).split('/', 1) ?? []))
  return [...new Set(['*', ...names])]
    .slice(0, SAMPLES_MAX)
    .some((bucket) => decisionOf({ ...call, bucket }, undefined, { action }, undefined, unknownValues).allowed)
}
