// Event records in S3's format: the JSON record of a change, and the test event of a new notification.

import type { pb } from '../../../../proto/mod.ts'
import { bucketArn, plainBucketName } from '../../access/accounts.ts'

export interface S3Event {
  readonly eventVersion: string
  readonly eventSource: 'aws:s3'
  readonly awsRegion: string
  /** The time of the event in ISO 8601 format. */
  readonly eventTime: string
  /** The event type, such as ObjectCreated:Put or ObjectRemoved:Delete. */
  readonly eventName: string
  readonly userIdentity: { readonly principalId: string }
  readonly requestParameters: { readonly sourceIPAddress: string }
  readonly responseElements: { readonly 'x-amz-request-id': string; readonly 'x-amz-id-2': string }
  readonly s3: {
    readonly s3SchemaVersion: '1.0'
    /** The ID of the notification configuration that matched. */
    readonly configurationId: string
    readonly bucket: { readonly name: string; readonly ownerIdentity: { readonly principalId: string }; readonly arn: string }
    readonly object: {
      /** The URL-encoded object key, with '+' for a space. */
      readonly key: string
      readonly size?: number
      readonly eTag?: string
      readonly versionId?: string
      /** Orders the events of one key. A later event has a greater string. */
      readonly sequencer: string
    }
  }
  /** The topic's OpaqueData attribute. */
  readonly opaqueData?: string
}

/** The request that caused an event. */
export interface Cause {
  readonly id: string
  readonly region: string
  readonly user: { readonly uid: string }
  readonly access: { readonly peer: { readonly address: string | undefined } }
  readonly headers?: ReadonlyMap<string, string>
  readonly verified?: { readonly claim: { readonly accessKey: string } }
}
/** Returns the cause for a change that the gateway makes without a request. */
export const serviceCause = (id: string, region: string, service = 's3.amazonaws.com'): Cause => ({
  id,
  region,
  user: { uid: service },
  access: { peer: { address: service } },
})
/** The state of a key after a change. */
export interface KeyChange {
  readonly key: string
  readonly size?: number | undefined
  readonly etag?: string | undefined
  readonly versionId?: string | undefined
  readonly metadata?: pb.RgwMetadata.$Properties | null | undefined
  /** The metadata that a removed object had. Only filters use it. */
  readonly removedMetadata?: pb.RgwMetadata.$Properties | null | undefined
}

const encodedKey = (key: string): string => new URLSearchParams([['', key.toWellFormed()]]).toString().slice(1).replaceAll('%2F', '/')

export function eventRecord(
  { id, region, user, access }: Cause,
  bucket: { readonly name: string; readonly owner: string },
  eventName: string,
  change: KeyChange,
  at: { readonly nowMs: number; readonly sequencer: string; readonly configurationId: string },
): S3Event {
  const { key, size, etag, versionId } = change
  return {
    eventVersion: '2.1',
    eventSource: 'aws:s3',
    awsRegion: region,
    eventTime: new Date(at.nowMs).toISOString(),
    eventName,
    userIdentity: { principalId: user.uid },
    requestParameters: { sourceIPAddress: access.peer.address ?? '' },
    responseElements: { 'x-amz-request-id': id, 'x-amz-id-2': id },
    s3: {
      s3SchemaVersion: '1.0',
      configurationId: at.configurationId,
      bucket: { name: plainBucketName(bucket.name), ownerIdentity: { principalId: bucket.owner }, arn: bucketArn(bucket.name) },
      object: {
        key: encodedKey(key),
        ...(size === undefined ? {} : { size }),
        ...(etag === undefined ? {} : { eTag: etag }),
        ...(versionId === undefined ? {} : { versionId }),
        sequencer: at.sequencer,
      },
    },
  }
}

export const testEvent = (bucket: string, id: string, nowMs: number): Readonly<Record<string, string>> => ({
  Service: 'Amazon S3',
  Event: 's3:TestEvent',
  Time: new Date(nowMs).toISOString(),
  Bucket: bucket,
  RequestId: id,
  HostId: id,
})
