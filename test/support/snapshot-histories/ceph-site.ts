// Real Ceph as a site for the histories. It avoids the known departures of Ceph from the model where other calls have the same effect.
import type { ChildProcess } from 'node:child_process'
import type { CephPeer } from '../ceph-peer/mod.ts'
import { libcephfsActor } from '../file-actors.ts'
import type { FileActor, FileCalls } from '../file-calls.ts'
import type { Site } from './run.ts'

const NAMES = ['client 1', 'client 2', 'client 3']

export async function cephSite(ceph: CephPeer, endWith: (child: ChildProcess) => void): Promise<Site> {
  await ceph.addFileSystem()
  const children: ChildProcess[] = []
  const keep = (child: ChildProcess): void => {
    children.push(child)
    endWith(child)
  }
  const mount = (name: string) => libcephfsActor({ dir: ceph.dir, endWith: keep }, name, ceph.release.program('python3'))
  let clients = NAMES.map(mount)
  const flush = () => Promise.all(clients.map((client) => client.flush()))

  function narrowed(client: FileActor): FileActor {
    const { calls } = client
    const replaced: Partial<FileCalls> = {
      // Ceph does not wait for buffered writes. They are missing from the snapshot if the file is then truncated, or if its directory
      // has just moved below another one with snapshots.
      async mkdir(path) {
        if (path.includes('/.snap/')) await flush()
        return calls.mkdir(path)
      },
      // After a rename over one name of a file, libcephfs answers ENOENT for its other names.
      async rename(from, to) {
        const target = await calls.stat(to).catch(() => undefined)
        if (target && target.links > 1) await calls.unlink(to).catch(() => {})
        return calls.rename(from, to)
      },
    }
    return { ...client, calls: new Proxy(calls, { get: (_, name: keyof FileCalls) => replaced[name] ?? calls[name] }) }
  }

  const actors = clients.map(narrowed)
  function mountAgain(): void {
    clients = NAMES.map(mount)
    actors.splice(0, NAMES.length, ...clients.map(narrowed))
  }
  return {
    actors,
    mount: async () => mount('a new client'),
    async failOver(when) {
      // A client that reconnects can fail the assertion `m->head.split` in Client::handle_snap, so the clients mount again.
      if (when !== 'closed') return
      for (const client of clients) await client[Symbol.asyncDispose]()
      // The replay of the journal loses a snapshot's entry for a removed file that once had a second name.
      await ceph.ok('ceph', 'tell', 'mds.a', 'flush', 'journal')
      await ceph.failOverMds()
      mountAgain()
    },
    // The thread that handles a client's messages can loop forever, depending on the timing of the calls.
    async replaceClients() {
      for (const child of children.splice(0)) child.kill('SIGKILL')
      const sessions: { id: number }[] = JSON.parse(await ceph.ok('ceph', 'tell', 'mds.a', 'session', 'ls'))
      for (const { id } of sessions) await ceph.ok('ceph', 'tell', 'mds.a', 'session', 'evict', `id=${id}`)
      mountAgain()
    },
  }
}
