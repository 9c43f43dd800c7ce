// An NFS client on nfs-ganesha on a Sepiola cluster. NFS has fixed ports and registers with rpcbind, so this program
// must have its own network and its own /run. It throws at the first wrong result.
import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { Rados } from '../../../src/librados/mod.ts'
import { FILES_CLUSTER_ARGS, takeOver } from '../../support/ceph-files.ts'
import { PYTHON } from '../../support/ceph-programs.ts'
import { commandsInside } from '../../support/commands-inside.ts'
import { exited, run, spawn, UpCluster } from '../../support/program.ts'

const LARGE = 'sepiola '.repeat(700_000)

const cluster = await UpCluster.start(FILES_CLUSTER_ARGS, commandsInside)
const path = (name: string): string => join(cluster.dir, name)

function start(command: string, args: readonly string[]): ChildProcess {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  cluster.endWith(child)
  return child
}
async function untilRegistered(service: string, daemon: ChildProcess): Promise<void> {
  while ((await run('rpcinfo', ['-T', 'tcp', '127.0.0.1', service, '3'])).code !== 0) {
    assert.equal(daemon.exitCode, null, `${daemon.spawnfile} has exited`)
    await pause(100)
  }
}

/** Ganesha's caches are off, as Ceph recommends, so that every call reaches libcephfs. */
const CONFIGURATION = `
NFS_CORE_PARAM { Protocols = 3; Enable_NLM = false; Enable_RQUOTA = false; MNT_Port = 20048; }
NFSv4 { Graceless = true; RecoveryRoot = "${path('recovery')}"; }
MDCACHE { Dir_Chunk = 0; }
CEPH { Ceph_Conf = "${path('ceph.conf')}"; }
EXPORT {
  Export_ID = 1; Path = /export; Pseudo = /export; Protocols = 3; Transports = TCP; SecType = sys;
  Access_Type = RW; Squash = No_Root_Squash; Attr_Expiration_Time = 0;
  FSAL { Name = CEPH; }
}`
async function startGanesha(): Promise<ChildProcess> {
  const ganesha = start('ganesha.nfsd', ['-F', '-f', path('ganesha.conf'), '-L', path('ganesha.log'), '-p', path('ganesha.pid')])
  await untilRegistered('nfs', ganesha)
  return ganesha
}

function nfsClient(): (...words: unknown[]) => Promise<unknown> {
  const { stdin, stdout } = start(PYTHON, [join(import.meta.dirname, 'nfs-agent.py'), '/export'])
  const lines = createInterface(stdout!)[Symbol.asyncIterator]()
  return async (...words) => {
    stdin!.write(`${JSON.stringify(words)}\n`)
    const { value, error } = JSON.parse((await lines.next()).value ?? '{"error":"the NFS client has exited"}')
    assert.equal(error, undefined)
    return value
  }
}

async function withFiles(work: (fs: FileSystem) => Promise<unknown>): Promise<void> {
  await using rados = await Rados.connect({ dir: cluster.dir })
  await using fs = await FileSystem.mount(rados)
  await work(fs)
}

try {
  await withFiles((fs) => fs.mkdir('/export'))
  mkdirSync(path('recovery'))
  writeFileSync(path('ganesha.conf'), CONFIGURATION)
  writeFileSync(path('ganesha.log'), '')
  await untilRegistered('portmapper', start('rpcbind', ['-f']))
  const ganesha = await startGanesha()
  const nfs = nfsClient()

  for (const folder of ['/a', '/a/b']) await nfs('mkdir', folder)
  for (const file of ['/a/b/large', '/a/b/moved']) await nfs('create', file)
  await nfs('write', '/a/b/large', 0, LARGE)
  await withFiles(async (fs) => {
    assert.ok((await fs.readFile('/export/a/b/large', 'utf8')) === LARGE)
    await fs.appendFile('/export/a/b/moved', 'one')
  })
  assert.equal(await nfs('read', '/a/b/moved', 100), 'one')
  console.log('reads and writes')

  await takeOver(cluster, () => nfs('write', '/a/b/moved', 3, ' two'))
  await nfs('write', '/a/b/moved', 7, ' three')
  assert.equal(await nfs('read', '/a/b/moved', 100), 'one two three')
  console.log('handles survive a takeover')

  // Afterwards neither the gateway nor the MDS has the files in its cache, and a handle has only an inode number.
  ganesha.kill()
  await exited(ganesha)
  await withFiles((fs) => fs.rename('/export/a/b/moved', '/export/a/elsewhere'))
  await cluster.ok('tell', 'mds.0', 'flush', 'journal')
  await takeOver(cluster)
  await startGanesha()
  assert.ok((await nfs('read', '/a/b/large', LARGE.length + 1)) === LARGE)
  await nfs('write', '/a/b/moved', 13, ' four')
  await withFiles(async (fs) => assert.equal(await fs.readFile('/export/a/elsewhere', 'utf8'), 'one two three four'))
  console.log('handles survive a restart of the gateway, a rename and a takeover')
} catch (error) {
  console.error(readFileSync(path('ganesha.log'), 'utf8').slice(-4000))
  throw error
} finally {
  await cluster.stop()
}
