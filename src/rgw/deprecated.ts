// Names that earlier releases exported. They remain as aliases, so that existing programs keep working.

import type { InProcessRequest, InProcessResponse } from './gateway/in-process.ts'
import type { BulkOptions } from './service/admin/buckets.ts'
import type { S3ObjectExtent, S3ObjectLocation } from './service/admin/locate.ts'
import type { GcResult } from './storage/buckets/gc/early.ts'

/** @deprecated Use `BulkOptions`. */
export type Work = BulkOptions
/** @deprecated Use `GcResult`. */
export type Collected = GcResult
/** @deprecated Use `S3ObjectExtent`. */
export type WhereExtent = S3ObjectExtent
/** @deprecated Use `S3ObjectLocation`. */
export type WhereS3Object = S3ObjectLocation
/** @deprecated Use `InProcessRequest`. */
export type WholeRequest = InProcessRequest
/** @deprecated Use `InProcessResponse`. */
export type WholeAnswer = InProcessResponse
