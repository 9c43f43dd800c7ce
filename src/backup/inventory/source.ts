// The cluster that a survey examines, and the form of a detector.
import type { Rados } from '../../librados/mod.ts'
import type { ClusterKind } from '../../rgw/stored-format.ts'
import type { KindId } from './kinds.ts'

export interface Source {
  readonly rados: Rados
  readonly kind: ClusterKind
  readonly signal: AbortSignal
}

/** Yields the names of the things of one kind that the source has. It changes nothing, and makes no request for each object. */
export type Detector = (source: Source) => AsyncIterable<Found> | Iterable<Found>
/** A detector that meets a thing of another kind in passing names that kind too. */
export type Found = string | readonly [KindId, string]
