// What a reader of the activity history receives. The dashboard's page uses these types too.
import type { Api, RequestKind, TouchedObject } from '../../common/request-record.ts'

export type StreamName = 'deletions' | 'replacements' | 'changes' | 'sign-ins' | 'failures'
/** `evicted` is not stored: the reader derives it from a stream's index. */
export type GapCause = 'dropped' | 'killed' | 'off' | 'on' | 'evicted'

/** One change of one object or setting, one sign-in, or one failed attempt. The fields are those of `RequestSummary`. */
export interface ActivityEvent {
  readonly timeMs: number
  readonly kind: RequestKind
  readonly id?: string | undefined
  readonly api: Api
  readonly operation: string
  readonly user?: string | undefined
  readonly accessKey?: string | undefined
  readonly address?: string | undefined
  readonly viaConsole?: boolean | undefined
  readonly bucket?: string | undefined
  readonly key?: string | undefined
  readonly versionId?: string | undefined
  readonly effect?: TouchedObject['effect']
  readonly names?: Readonly<Record<string, string>> | undefined
  readonly error?: string | undefined
  readonly reason?: string | undefined
}

/** A place at which events are missing, or may be. */
export interface ActivityGap {
  readonly timeMs: number
  readonly kind: 'gap'
  readonly cause: GapCause
  /** The stream that lacks events, unless the gap concerns all. */
  readonly stream?: StreamName | undefined
  /** The number of missing events, if it is known. */
  readonly lost?: number | undefined
}

export interface ActivityState {
  /** `not-finalized`: the history begins after `sepiola upgrade finalize`. */
  readonly state: 'on' | 'off' | 'not-finalized'
  readonly keepsDays: number
}
