// A simulated cluster with Sepiola's own client (`fs`), and clients that send Ceph's messages exactly as a test gives them.
import { silentLogger, utf8 } from '../../../../src/base/mod.ts'
import { encode, type Input } from '../../../../src/ceph/encoding/mod.ts'
import { CLIENT_CAPS, requestArguments } from '../../../../src/ceph/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { cephKeyOf, formatKeyring } from '../../../../src/msg/mod.ts'
import { KEY, type SimulatedCluster, startSimulated } from '../../../fuzz/cluster/simulated.ts'
import type { Harness } from '../../../fuzz/engine/target.ts'
import { CephRados } from '../../../sim/ceph-client/rados.ts'
import { CephFiles } from '../../../sim/cephfs-client/client.ts'
import type { Reply, WireRequest } from '../../../sim/cephfs-client/session.ts'

export const EVERY_BIT = 0xffff
export const ROOT = 1
export let simulated: SimulatedCluster
export let fs: FileSystem
export const run = <T>(work: Promise<T>): Promise<T> => simulated.run(work)
export const pass = (ms: number): Promise<void> => simulated.runUntil(() => false, ms)
export const inoOf = async (path: string): Promise<number> => (await run(fs.stat(path))).ino

/** Starts the cluster. Each test file calls this once, before its tests. */
export async function startCluster(): Promise<void> {
  simulated = await startSimulated({ log: silentLogger } as Harness, { hasFiles: true })
  fs = simulated.files as FileSystem
  await run(simulated.admin.monCommand({ prefix: 'config set', who: 'mds', name: 'mds_bal_split_size', value: '100' }))
  await failOver()
}
export async function failOver(): Promise<void> {
  simulated.cluster.kill('mds.a')
  simulated.cluster.start('mds.a')
  await run(fs.mkdtemp('/after').then((folder) => fs.rmdir(folder)))
}
/** Restarts the MDS after `fs` has been unmounted, so that its cache is empty, and mounts `fs` again. */
export async function remount(): Promise<void> {
  simulated.cluster.kill('mds.a')
  simulated.cluster.start('mds.a')
  fs = await run(FileSystem.mount(simulated.admin))
}

type Arguments = { [K in keyof typeof requestArguments]?: Input<(typeof requestArguments)[K]> }
let clients = 0
export async function mount(mds = 'allow *') {
  const { cluster, admin } = simulated
  const id = `files${++clients}`
  const setKey = (caps: string) => {
    const keyring = new Map([[`client.${id}` as const, { key: KEY, caps: { mon: 'allow r', osd: 'allow rw', mds: caps } }]])
    return run(admin.monCommand({ prefix: 'auth import' }, utf8(formatKeyring(keyring as never))))
  }
  await setKey(mds)
  const settings = { id, key: cephKeyOf(KEY), monitors: cluster.monEndpoints, secure: false, usesFiles: true, speedup: 1, count() {} }
  const files = new CephFiles(await run(new CephRados(cluster.world.process(`client.${id}`), settings).connect()))
  const { session } = files.caps
  await simulated.runUntil(() => session.hasLease || session.ended !== undefined, 10_000)
  /** Sends a request as it is given, whatever the client's cache says. */
  function ask(
    op: number,
    ino: number,
    text = '',
    more: Arguments & Pick<WireRequest, 'path2' | 'tail'> & { uid?: number } = {},
  ): Promise<Reply> {
    const { path2 = {}, tail = {}, uid = 0, ...given } = more
    const encoded = Object.entries(given).map(([kind, value]) => encode<object>(requestArguments[kind as keyof Arguments], value as object))
    const head = { op, uid, gid: uid, args: Buffer.concat([...encoded, Buffer.alloc(0)], 56) }
    return run(
      new Promise((resolve) =>
        session.request(
          () => ({ head, path: { ino, text }, path2, tail }),
          (reply) => {
            files.caps.takeRealms(reply.realms)
            for (const stat of [reply.inode, reply.dentry?.dir]) if (stat?.cap.capId) files.caps.take(stat)
            resolve(reply)
          },
        ),
      ),
    )
  }
  /** Claims every cap on an inode and flushes new attributes. */
  async function forge(ino: number): Promise<void> {
    const { capId = 0, seq = 0 } = files.caps.inodes.get(ino) ?? {}
    const update = { op: 5, ino, capId, seq, caps: EVERY_BIT, wanted: EVERY_BIT }
    session.send(CLIENT_CAPS, 0, update)
    await pass(200)
    session.send(CLIENT_CAPS, 1e6, { ...update, dirty: EVERY_BIT, size: 999, mode: 0o4777, uid: 77, truncateSeq: 99, timeWarpSeq: 99 })
    await pass(200)
  }
  return { files, session, ask, forge, setKey }
}
export const stateOf = async (path: string) => {
  const { size, mode, uid, mtimeMs } = await run(fs.stat(path))
  return { size, mode, uid, mtimeMs }
}
