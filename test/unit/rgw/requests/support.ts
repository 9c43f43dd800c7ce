// A gateway whose records a test can read.
import { onTestFinished } from 'vitest'
import type { RequestRecord, Store } from '../../../../src/rgw/mod.ts'
import type { ActivityEvent, ActivityGap } from '../../../../src/rgw/workers/activity/events.ts'
import { type ActivityFilter, readActivity } from '../../../../src/rgw/workers/activity/read.ts'
import { startFixture } from '../harness.ts'

export async function startRecorded(given: Parameters<typeof startFixture>[0] = {}) {
  const records: RequestRecord[] = []
  const fixture = await startFixture({ ...given, rgw: { name: 'rgw.a', onRequest: (record) => records.push(record), ...given.rgw } })
  onTestFinished(fixture.stop)
  return { ...fixture, fixture, records, history: (filter?: ActivityFilter) => historyOf(fixture.rgw.store, filter) }
}

/** Returns the history with the oldest event first. */
export async function historyOf(store: Store, filter?: ActivityFilter): Promise<(ActivityEvent | ActivityGap)[]> {
  await store.activity.flush()
  return (await Array.fromAsync(readActivity(store.context, filter))).reverse()
}
