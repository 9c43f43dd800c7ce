// The replication state of a version. It is part of the version's record, so a version and its PENDING state are committed together.
//
//   PENDING -> COMPLETED or FAILED    when a delivery ends
//   COMPLETED, FAILED -> PENDING      when the tags or the lock change, and on a retry or a resync

import type { pb } from '../../../../proto/mod.ts'
import type { Version } from '../../storage/buckets/history.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { configurationOf, type ReplicationRule } from './rules.ts'

export type DestinationState = pb.RgwDestinationState.$Properties
type State = pb.RgwReplication.$Properties | null | undefined

export const pendingState = ({ destination, storageClass, kmsKeyId }: ReplicationRule): DestinationState => ({
  arn: destination.arn,
  status: 'PENDING',
  storageClass,
  kmsKeyId,
})

export const stateFor = ({ replication }: Version, arn: string): DestinationState | undefined =>
  replication?.destinations?.find((state) => state.arn === arn)

/** Returns the version with the state for one destination replaced, or removed if `state` is undefined. */
export function withState(version: Version, arn: string, state: DestinationState | undefined): Version {
  const others = version.replication?.destinations?.filter((other) => other.arn !== arn) ?? []
  return { ...version, replication: { ...version.replication, destinations: state ? [...others, state] : others } } as Version
}

/** Returns the version with a new revision, so that a delivery in progress does not complete it. */
export const revised = (version: Version): Version =>
  ({ ...version, replication: { ...version.replication, revision: (version.replication?.revision ?? 0) + 1 } }) as Version

/** Returns the version after a change of its tags or its lock, which every destination must receive. */
export function afterChange(version: Version): Version {
  const destinations = version.replication?.destinations?.map((state) => ({ ...state, status: 'PENDING' })) ?? []
  return destinations.length === 0 ? version : revised({ ...version, replication: { ...version.replication, destinations } } as Version)
}

/** Returns the statuses of a version. A destination that is no longer configured counts only if it has the version. */
function statuses(bucket: Bucket, state: State): string[] {
  const configured = configurationOf(bucket)?.destinations
  return (state?.destinations ?? []).flatMap(({ arn, status }) =>
    status === 'COMPLETED' || configured?.has(arn ?? '') ? (status ?? []) : [],
  )
}

/** Whether a configured destination still lacks the version, or its latest tags or lock. */
export const isOutstanding = (bucket: Bucket, state: State): boolean => statuses(bucket, state).some((status) => status !== 'COMPLETED')

/** Returns the value of x-amz-replication-status. */
export function statusOf(bucket: Bucket, state: State): string | undefined {
  const all = statuses(bucket, state)
  return state?.replica ? 'REPLICA' : ['FAILED', 'PENDING', 'COMPLETED'].find((status) => all.includes(status))
}
