// The routes of the live views (contract/recording.ts, contract/clients.ts). The first call starts the recording.

import type { Clients } from '../../contract/clients.ts'
import { withSharedParts } from '../../contract/patch.ts'
import type { ClusterHost } from '../host.ts'
import { eventStream } from '../http/event-stream.ts'
import { type Call, HttpError, type Routes, required } from '../http/route.ts'
import { count } from '../parameters.ts'
import { Recorder } from './recorder.ts'
import { repeat } from './repeat.ts'
import { updatesOf } from './updates.ts'

const SURVEY_PACE = { everyMs: 3000, restMs: 500 }

/** Sends the result of `next` immediately, and on each call of the returned function. A slow reader is skipped until it has caught up. */
function pushing(call: Call, next: () => object | undefined): () => void {
  const stream = eventStream(call)
  const push = (): void => {
    const news = call.response.writableNeedDrain ? undefined : next()
    if (news) stream.send('message', news)
  }
  call.response.on('drain', push)
  push()
  return push
}

/** All viewers share one survey, which runs only while there are viewers. */
function clientsRoute(host: ClusterHost, recorder: Recorder): (call: Call) => void {
  const viewers = new Set<() => void>()
  let clients: Clients | undefined
  async function survey(): Promise<void> {
    const { picture } = recorder
    if (viewers.size === 0) clients = undefined
    if (viewers.size === 0 || !picture?.epoch) return
    const { surveyClients } = await import('./clients.ts')
    clients = withSharedParts(clients, await surveyClients(await host.rados(), picture))
    for (const push of viewers) push()
  }
  const wake = repeat(survey, () => SURVEY_PACE, host)
  host.onChanged(wake)
  return (call) => {
    call.signal.throwIfAborted()
    let sent: Clients | undefined
    const push = pushing(call, () => (clients === sent ? undefined : (sent = clients)))
    viewers.add(push)
    call.signal.addEventListener('abort', () => viewers.delete(push))
    wake()
  }
}

export function routes(host: ClusterHost): Routes {
  const recorder = new Recorder(host)
  return {
    'GET stream': (call) => recorder.watch(pushing(call, updatesOf(recorder)), call.signal),
    'GET series': (call) => recorder.series.of(required(call, 'of'), Date.now() - count(call, 'last')),
    'GET moment': async (call) => {
      const picture = await recorder.pictureAt(count(call, 'at'))
      if (!picture)
        throw new HttpError(404, 'cannot show the cluster at that time: no recording or OSD map is available; choose a later time')
      return picture
    },
    'GET clients': clientsRoute(host, recorder),
  }
}
