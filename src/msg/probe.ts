// Tests the network path to a daemon on new connections, so that the result does not depend on what a session has queued. A probe is the
// first exchange of a handshake, with padding in one or both directions. It needs no credentials and opens no session. A peer of format 4
// or earlier does not pad its reply, so only the outward direction is tested with it.
import { pb } from '../../proto/mod.ts'
import { hasCause } from '../base/causes.ts'
import { EMPTY_BYTES, type EntityName, PACKET_PADDING, type PathState, SepiolaError } from '../base/mod.ts'
import type { Env } from '../env/mod.ts'
import { FrameType, outFrame } from './frame.ts'
import { HANDSHAKE_FRAME_BYTES_MAX, HANDSHAKE_VERSION, PADDING_BYTES_MAX } from './handshake.ts'
import { Link } from './link.ts'
import type { ProbeTarget } from './types.ts'

/** The rate is tested on several connections, because the size of a hello is limited. */
const BULK_CONNECTIONS = 10
/** The bytes that a working path carries in each direction within the timeout. */
export const PROBE_BYTES = BULK_CONNECTIONS * PADDING_BYTES_MAX

/** The prober's name and nonce let injected faults apply to its probes. */
export interface Prober {
  readonly env: Env
  readonly self: EntityName
  readonly nonce: number
}
type Outcome = Extract<PathState, 'works' | 'refused' | 'unreachable' | 'tls-stalls' | 'silent'>

/** Resolves to the state of the path after at most twice `timeoutMs`, and never rejects. */
export async function probePath(prober: Prober, to: ProbeTarget, timeoutMs: number, testsRate: boolean): Promise<PathState> {
  const { env } = prober
  const exchange = (outBytes: number, inBytes: number): Promise<Outcome> =>
    exchangeHello(env, to, helloOf(prober, outBytes, inBytes), timeoutMs)
  const startMs = env.clock.monotonic()
  const large = Promise.all([exchange(PACKET_PADDING.length, 0), exchange(0, PACKET_PADDING.length)])
  const small = await exchange(0, 0)
  const isSmallFast = env.clock.monotonic() - startMs < timeoutMs / 4
  const [outward, inward] = await large
  if (small !== 'works') return small === outward && small === inward ? small : 'slow'
  if (outward === 'works' && inward === 'works') {
    if (!testsRate) return 'works'
    const bulk = await Promise.all(Array.from({ length: BULK_CONNECTIONS }, () => exchange(PADDING_BYTES_MAX, PADDING_BYTES_MAX)))
    return bulk.every((outcome) => outcome === 'works') ? 'works' : 'slow'
  }
  // Only a path that connects and is fast for small packets shows that the size is the cause.
  if (!isSmallFast || ![outward, inward].every((outcome) => outcome === 'works' || outcome === 'silent')) return 'slow'
  if (outward === inward) return 'drops-large'
  return outward === 'silent' ? 'drops-large-outward' : 'drops-large-inward'
}

/** Whether the daemon answers a small probe, or its machine refuses the connection. It never rejects. */
export async function isReachable(prober: Prober, to: ProbeTarget, timeoutMs: number): Promise<boolean> {
  const outcome = await exchangeHello(prober.env, to, helloOf(prober, 0, 0), timeoutMs)
  return outcome === 'works' || outcome === 'refused'
}

/** The hello names no type of daemon, so every peer answers it with a refusal. */
const helloOf = ({ self, nonce }: Prober, outBytes: number, inBytes: number): Uint8Array =>
  pb.MsgrHello.encode({
    version: HANDSHAKE_VERSION,
    entity: self,
    nonce,
    padding: outBytes > 0 ? new Uint8Array(outBytes) : EMPTY_BYTES,
    replyPaddingBytes: inBytes,
  })

async function exchangeHello(env: Env, to: ProbeTarget, hello: Uint8Array, timeoutMs: number): Promise<Outcome> {
  const endMs = env.clock.monotonic() + timeoutMs
  let link: Link
  try {
    link = new Link(await env.network.connect({ host: to.host, port: to.port }, { timeoutMs, mayBeLocal: true }), HANDSHAKE_FRAME_BYTES_MAX)
  } catch (error) {
    if (hasCause(error, 'tls-stalled')) return 'tls-stalls'
    return error instanceof SepiolaError && error.code === 'ECONNREFUSED' ? 'refused' : 'unreachable'
  }
  if (to.daemon) link.connection.identify?.(to.daemon)
  return new Promise((resolve) => {
    const end = (outcome: Outcome): void => {
      timer.cancel()
      link.destroy()
      resolve(outcome)
    }
    const timer = env.timers.after(Math.max(0, endMs - env.clock.monotonic()), () => end('silent'))
    link.onEnd = () => end('silent')
    link.onFrame = () => end('works')
    link.writeFrame(outFrame(FrameType.hello, 0, hello), true)
  })
}
