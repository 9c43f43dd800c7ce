// A cluster in which something can be made to disappear before a read, or between the requests for its pieces.
import { afterAll, beforeAll, expect } from 'vitest'
import { Cluster, type ClusterOptions } from '../../../cluster/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { type Protocol, Rados } from '../../../src/librados/mod.ts'
import { Objecter } from '../../../src/librados/objecter/objecter.ts'
import { command } from '../../support/migration-world.ts'

export const PROTOCOLS = ['sepiola', 'ceph'] as const
export const MOMENTS = ['before the read', 'between its pieces'] as const
export type Moment = (typeof MOMENTS)[number]

/** Returns the content of eight objects, of which the third and the last two are holes. `written` lists the offsets of the others. */
export function sparseContent(objectSize: number): { bytes: Buffer; written: number[] } {
  const bytes = Buffer.alloc(8 * objectSize)
  const written = [0, 1, 3, 4, 5].map((n) => n * objectSize)
  for (const at of written) bytes.set(new SimRandom(at, 'data').bytes(objectSize), at)
  return { bytes, written }
}

export function useSite(options: ClusterOptions) {
  const connections: Rados[] = []
  let names = 0
  // The MDS must not be held, because a removal waits for it. A cluster with a gateway has no MDS.
  const isReader = (nonce: string): boolean =>
    options.rgw ? !site.admin.addr.endsWith(nonce) : connections.some(({ addr }) => addr.endsWith(nonce))
  const site = {
    cluster: undefined as unknown as Cluster,
    /** The connection that writes and removes. Its requests are never held. */
    admin: undefined as unknown as Rados,
    newName: (): string => `n${++names}`,
    poolNamed: (pattern: RegExp): string => site.admin.listPools().find(({ name }) => pattern.test(name))?.name ?? String(pattern),
    async newPool(): Promise<string> {
      const name = site.newName()
      await site.admin.createPool(name, { pgNum: 1 })
      return name
    },
    async connect(protocol: Protocol, osdCaps = 'allow *', mdsCaps = 'allow *'): Promise<Rados> {
      const name = `client.${site.newName()}`
      const caps = ['mon', 'allow *', 'mds', mdsCaps, 'osd', osdCaps]
      const key = (await command(site.admin, { prefix: 'auth get-or-create-key', entity: name, caps })).trim()
      connections.push(await Rados.connect({ monHosts: [...site.cluster.monHosts], name, key, protocol }))
      return connections.at(-1) as Rados
    },
    /**
     * Runs a read, and `disappear` at the given moment. Between the pieces, the first request for a data object has been answered, and
     * the others wait. @returns the result, or undefined if the read failed with an error code.
     */
    async outcome<T>(moment: Moment, data: RegExp, read: () => Promise<T>, disappear: () => Promise<unknown>): Promise<T | undefined> {
      const { submit } = Objecter.prototype
      let first: Promise<unknown> | undefined
      let gone = moment === 'before the read' ? disappear() : undefined
      await gone
      Objecter.prototype.submit = function (request) {
        const isPiece = data.test(request.target.name) && isReader(`/${this.incarnation}`)
        if (!isPiece) return submit.call(this, request)
        if (!first) return (first = submit.call(this, request))
        gone ??= first.then(disappear, disappear)
        return gone.then(() => submit.call(this, request))
      }
      const [result] = await Promise.allSettled([read()])
      Objecter.prototype.submit = submit
      expect(gone, 'the read has more than one piece').toBeDefined()
      await gone
      if (result.status === 'fulfilled') return result.value
      if (!/^E[A-Z]+$/.test(result.reason?.code)) throw result.reason
      return undefined
    },
  }
  beforeAll(async () => {
    site.cluster = await Cluster.start({ mode: 'inline', store: 'memory', mons: 1, osds: 1, rgw: 0, mds: 0, ...options })
    site.admin = await site.cluster.connect()
  })
  afterAll(async () => {
    for (const rados of [...connections, site.admin]) await rados?.close()
    await site.cluster?.stop()
  })
  return site
}

/** Reads a range in pieces, one after the other. */
export async function inPieces(size: number, piece: number, read: (at: number, length: number) => Promise<Uint8Array>): Promise<Buffer> {
  const pieces: Uint8Array[] = []
  for (let at = 0; at < size; at += piece) pieces.push(await read(at, piece))
  return Buffer.concat(pieces)
}
export const drained = async (stream: AsyncIterable<Uint8Array>): Promise<Buffer> => Buffer.concat(await Array.fromAsync(stream))
