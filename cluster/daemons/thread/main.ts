// The code of a gateway's thread. worker.ts starts it.

import type { MessagePort } from 'node:worker_threads'
import { causesOf } from '../../../src/base/causes.ts'
import { SepiolaError, setProcessLog, warningsLogger } from '../../../src/base/mod.ts'
import { followLayout, readLayout } from '../../../src/datadir/layout.ts'
import { connectingToMainThread, keepCompiledCode, shrinkAtRest, trustCertificates } from '../../../src/env/node/mod.ts'
import { JoinedThreads } from '../../../src/rgw/common/threads/joined.ts'
import { limitBuffers } from '../../memory/tune.ts'
import { followingEnv } from '../following-env.ts'
import { type HostedDaemon, hostDaemon } from '../hosted.ts'
import { logUnhandledRejections } from '../rejections.ts'
import { loadGateway } from '../start.ts'
import { runCall } from './member.ts'
import type { ThreadCall, ThreadEvent, ThreadStart } from './protocol.ts'

type Post = (...event: ThreadEvent) => void

async function start(given: ThreadStart, post: Post): Promise<HostedDaemon> {
  const { name, dir, faults, links, notice, authorities, bridge, memory, settings, membership } = given
  const threads = membership && new JoinedThreads(membership)
  // A server reports only warnings and errors.
  const log = warningsLogger((level, fields, message) => post('log', level, JSON.stringify(fields), message))
  setProcessLog(log.child({ daemon: name }))
  logUnhandledRejections(log.child({ daemon: name }))
  trustCertificates(authorities)
  const layout = followLayout(dir, readLayout(dir))
  limitBuffers(memory, 'rgw', { hasOtherHeaps: true })
  shrinkAtRest()
  const env = followingEnv(dir, layout, { logger: log })
  return hostDaemon(
    { ...env, network: connectingToMainThread(bridge, env.network) },
    {
      name,
      dir,
      layout: () => ({ ...layout(), ...settings }),
      faults,
      links,
      notice,
      signal: undefined,
      onFatal(error): void {
        log.error({ daemon: name, err: error.stack }, 'exiting after a fatal error')
        process.exit(1) // This ends only the thread.
      },
      onS3Fault: (used) => post('s3Fault', used),
    },
    { memory, threads },
  )
}

export function threadMain(parent: MessagePort, data: ThreadStart): void {
  const post: Post = (...event) => parent.postMessage(event)
  const answer = (work: Promise<unknown>): Promise<void> =>
    work.then(
      () => post('done'),
      (error: Error) => post('failed', error instanceof SepiolaError ? error.code : 'EIO', error.message, causesOf(error)),
    )
  const loaded = loadGateway()
  parent.once('message', () => {
    const started = loaded.then(() => start(data, post))
    let last = answer(started).then(keepCompiledCode)
    parent.on('message', (call: ThreadCall) => {
      last = answer(last.then(async () => runCall(await started, call)))
    })
  })
}
