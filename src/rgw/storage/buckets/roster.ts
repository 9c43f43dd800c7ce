// The roster of running gateways, from which a gateway learns that another is gone (docs/internals/s3.md).
//
// A lease protects unfinished work, because its gateway may only be slow. A gateway is gone if its process has exited, or if a successor has
// taken its name. It is then blocklisted, so that none of its requests can still take effect, and its leases no longer count.
// Each thread of a gateway has its own connection, and so its own entry.

import { pb } from '../../../../proto/mod.ts'
import type { Logger } from '../../../base/mod.ts'
import type { Env } from '../../../env/mod.ts'
import { isCode } from '../../common/errors.ts'
import { allEntries, EVEN_IF_FULL, type Pools } from '../../common/rados.ts'
import { type Threads, threadsOf } from '../../common/threads/mod.ts'
import { decodeRecord, encodeRecord } from './layout.ts'

const ROSTER = 'gateways'
const THREAD_INFIX = ' thread '
const RENEW_MS = 6 * 3_600_000
/** An entry that has not been renewed for this long is dropped. If its gateway is still running, that gateway adds it again. */
const EXPIRY_MS = 4 * RENEW_MS

interface RosterContext {
  readonly env: Pick<Env, 'clock' | 'processes'>
  readonly pools: Pick<Pools, 'gc' | 'monitors'>
  readonly log: Logger
  /** @internal */
  readonly threads?: Threads | undefined
}

export class Roster {
  /** The address of this gateway's RADOS connection, which its leases name. It is empty for a command, which is not in the roster. */
  readonly self: string
  /** The addresses of the gateways that are gone and blocklisted, until `forget`. */
  readonly gone = new Set<string>()
  readonly #context: RosterContext
  readonly #name: string
  /** The earlier holders of this gateway's name. Only the first reading of the roster finds them. */
  #predecessors: ReadonlySet<string> | undefined
  readonly #unfenceable = new Set<string>()
  #refreshing: Promise<void> | undefined
  #hasLeft = false

  /** @param gateway absent for a command. No other running gateway may have the same name, unless it is empty. */
  constructor(context: RosterContext, gateway?: { readonly name: string }) {
    const { isFirst, index } = threadsOf(context)
    this.#context = context
    this.#name = (gateway?.name ?? '') + (isFirst ? '' : THREAD_INFIX + index)
    this.self = (gateway && context.pools.monitors.addr) ?? ''
  }

  /** Keeps this gateway in the roster, and adds to `gone`. */
  refresh(): Promise<void> {
    this.#refreshing ??= this.#refresh().finally(() => {
      this.#refreshing = undefined
    })
    return this.#refreshing
  }

  async #refresh(): Promise<void> {
    const { env, pools } = this.#context
    const entries = await allEntries(pools.gc, ROSTER)
    const others = new Map(entries.map(([addr, bytes]) => [addr, decodeRecord(pb.RgwGateway, bytes, "a gateway's entry in the roster")]))
    const own = others.get(this.self)
    others.delete(this.self)
    this.#predecessors ??= new Set([...others].filter(([, { name }]) => this.#succeeds(name)).map(([addr]) => addr))
    const nowMs = env.clock.now()
    const isInThisProcess = (process: string): boolean => process !== '' && process === env.processes?.self
    // Only a gateway in another process drops an entry for its age. Without such a gateway, a renewal would only wake an idle disk.
    const mayExpire = others.values().some(({ process }) => !isInThisProcess(process))
    if (this.self !== '' && !this.#hasLeft && (!own || (mayExpire && nowMs - own.renewedMs >= RENEW_MS))) {
      const record = encodeRecord(pb.RgwGateway, { name: this.#name, process: env.processes?.self ?? '', renewedMs: nowMs })
      await pools.gc.operate(ROSTER, (op) => op.omapSet([[this.self, record]]), EVEN_IF_FULL)
    }
    for (const [addr, { process, renewedMs }] of others) {
      if (this.#predecessors.has(addr) || (process !== '' && env.processes?.isGone(process))) await this.#fence(addr)
      if (nowMs - renewedMs >= EXPIRY_MS && !this.gone.has(addr) && !isInThisProcess(process)) await this.forget([addr])
    }
  }

  /** A first thread that has only reconnected does not succeed the other threads. */
  #succeeds(name: string): boolean {
    return name !== '' && (name === this.#name || (!threadsOf(this.#context).mayGrow && name.startsWith(this.#name + THREAD_INFIX)))
  }

  async #fence(addr: string): Promise<void> {
    const { pools, log } = this.#context
    if (this.gone.has(addr) || this.#unfenceable.has(addr) || !pools.monitors.blocklistAdd) return
    try {
      await pools.monitors.blocklistAdd(addr)
      this.gone.add(addr)
    } catch (error) {
      if (!isCode(error, 'EACCES', 'EPERM', 'ENOSPC')) throw error
      this.#unfenceable.add(addr)
      log.warn({ gateway: addr, err: String(error) }, 'cannot blocklist a gateway that has exited, so its leases last until they expire')
    }
  }

  /** Removes gateways from the roster. Whatever they still hold is released when its lease expires. */
  async forget(addrs: readonly string[]): Promise<void> {
    await this.#context.pools.gc
      .operate(ROSTER, (op) => op.assertExists().omapRmKeys([...addrs]), EVEN_IF_FULL)
      .catch((error: unknown) => isCode(error, 'ENOENT') || Promise.reject(error))
    for (const addr of addrs) this.gone.delete(addr)
  }

  /** Removes this gateway, which holds nothing, so that its successor has nothing to do. */
  async leave(): Promise<void> {
    this.#hasLeft = true
    await this.#refreshing
    if (this.self !== '') await this.forget([this.self])
  }
}
