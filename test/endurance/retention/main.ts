// Runs a cluster in this process, makes rounds of small changes, and prints what has pinned more buffers meanwhile, as a JSON list.
// Arguments: the store, and the protocol of the client.
import { Cluster } from '../../../cluster/mod.ts'
import { allocateBytes, toLongLived } from '../../../src/base/mod.ts'
import { Changes } from '../changes.ts'
import { holdersOf, pinningViews } from './views.ts'

const FIRST_ROUNDS = 4
const ROUNDS = 16
/** The buffers that are being filled come and go. A view that every round leaves behind pins twice as many. */
const GROWTH_MAX = ROUNDS / 2
const FILLER = new Uint8Array(3000)

const [store, protocol] = process.argv.slice(2) as ['block' | 'memory', 'ceph' | 'sepiola']
await using cluster = await Cluster.start({ mons: 3, osds: 3, mds: 1, store })
await using rados = await cluster.connect({ protocol })
await using native = await cluster.connect()
await using changes = await Changes.open(cluster, rados, native)
const io = await rados.openPool('replicated')
await io.writeFull('filler', FILLER)

/** Uses up every shared buffer, as a daemon's other traffic does, so that no two rounds share one. */
async function fillBuffers(): Promise<void> {
  for (let n = 0; n < 32; n++) {
    Buffer.allocUnsafe(FILLER.length)
    toLongLived(allocateBytes(FILLER.length))
    await io.read('filler')
  }
}
async function afterRounds(from: number, count: number): Promise<ArrayBufferView[]> {
  for (let n = from; n < from + count; n++) await changes.make(n).then(fillBuffers)
  return pinningViews()
}

const before = (await afterRounds(0, FIRST_ROUNDS)).splice(0).length
const after = await afterRounds(FIRST_ROUNDS, ROUNDS)
console.log(JSON.stringify(after.length - before > GROWTH_MAX ? await holdersOf(after) : [], null, 1))
