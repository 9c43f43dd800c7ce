// A client that creates, fills, lists and deletes pools while the cluster is under load. A pool's objects must read back as written until
// the pool is deleted. A write that races with the deletion must succeed or fail with ENOENT.
import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { isCode } from '../../../src/librados/mod.ts'
import type { AnyRados } from './common-api.ts'
import { Companion } from './companion.ts'
import type { Incarnation } from './incarnations.ts'

const OBJECTS_MAX = 12

export class Pools extends Companion {
  #made = 0
  readonly done = { poolsMade: 0, poolsRemoved: 0, listings: 0 }

  start(): void {
    this.lives.begin('client.pools', (life, rados) => this.#makeAndRemove(life, rados))
  }

  async #makeAndRemove(life: Incarnation, rados: AnyRados): Promise<void> {
    while (!this.lives.ends(life)) {
      // This includes the pools that an earlier incarnation left.
      for (const { name } of rados.listPools()) if (name.startsWith('brief-')) await this.#remove(rados, name)
      await this.cluster.world.sleep(this.random.float() * 1000)
      if (this.lives.ends(life)) return
      const name = `brief-${this.#made++}`
      await rados.createPool(name, { pgNum: 1 + this.random.below(4), size: 2 + this.random.below(2) })
      this.done.poolsMade++
      await this.#use(rados, name)
      await this.#remove(rados, name)
    }
  }
  async #use(rados: AnyRados, name: string): Promise<void> {
    const io = await rados.openPool(name)
    const written = new Map<string, string>()
    const steps = this.random.below(2 * OBJECTS_MAX)
    for (let i = 0; i < steps; i++) {
      const oid = `o${this.random.below(OBJECTS_MAX)}`
      const space = this.random.chance(0.3) ? io.withNamespace('n') : io
      const key = `${space.namespace}/${oid}`
      if (written.has(key) && this.random.chance(0.3)) {
        await space.remove(oid)
        written.delete(key)
      } else {
        const text = `${name}.${i}`.repeat(1 + this.random.below(300))
        await space.writeFull(oid, utf8(text))
        written.set(key, text)
      }
    }
    const listed: string[] = []
    for await (const { oid, namespace } of io.list({ allNamespaces: true, pageSize: 1 + this.random.below(5) }))
      listed.push(`${namespace}/${oid}`)
    this.done.listings++
    const expected = [...written.keys()].sort().join()
    if (listed.sort().join() !== expected) this.cluster.violation(`pool ${name} lists ${listed.join()}, but should contain ${expected}`)
    for (const [key, text] of written) {
      const [namespace, oid] = key.split('/') as [string, string]
      const read = fromUtf8(await io.withNamespace(namespace).read(oid))
      if (read !== text) this.cluster.violation(`${name} ${key} reads ${read.slice(0, 50)}, but was written as ${text.slice(0, 50)}`)
    }
  }
  async #remove(rados: AnyRados, name: string): Promise<void> {
    const io = await rados.openPool(name)
    const late = this.random.chance(0.5) ? io.writeFull('late', utf8(name)) : undefined
    // The write either precedes the deletion of the pool or fails with ENOENT.
    late?.catch((error) => isCode(error, 'ENOENT') || this.cluster.violation(`a write into the removed ${name} failed: ${error}`))
    await rados.deletePool(name)
    await late?.catch(() => {})
    this.done.poolsRemoved++
  }
}
