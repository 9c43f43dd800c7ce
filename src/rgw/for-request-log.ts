// The gateway's internals with which commands and the dashboard add to the request log, and read the activity history.

export { senderName } from './access/principals.ts'
export { failureOf } from './common/failure.ts'
export type { RequestKind, RequestSummary } from './common/request-record.ts'
export { newNotes, type RequestNotes } from './http/notes.ts'
export { ACTIVITY_KINDS, activityState, readActivity } from './workers/activity/read.ts'
export { isRead, kindOfChange } from './workers/requests/kinds.ts'
export { namesIn } from './workers/requests/secrets.ts'
