// A cluster for Ceph's file system clients: its arguments, takeovers of its MDS, and mounts with ceph-fuse.
import { accessSync, constants, mkdirSync, statSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { CephPrograms, PYTHON } from './ceph-programs.ts'
import { exited, run, spawn, type UpCluster } from './program.ts'

/** One MDS is a standby. */
export const FILES_CLUSTER_ARGS = ['--mons', '1', '--osds', '1', '--size', '1', '--rgw', '0', '--mds', '2']
const POLL_MS = 100

/** Whether python3-cephfs is missing. It prints a notice in that case, because the tests are then skipped. */
export async function lacksPythonCephfs(): Promise<boolean> {
  const isMissing = (await run(PYTHON, ['-c', 'import cephfs'])).code !== 0
  if (isMissing) process.stderr.write('tests with libcephfs are skipped: python3-cephfs is missing\n')
  return isMissing
}

/** Whether this process can use FUSE. It prints a notice otherwise. */
export function mayUseFuse(): boolean {
  try {
    accessSync('/dev/fuse', constants.W_OK)
    return true
  } catch {
    process.stderr.write('tests with FUSE are skipped: /dev/fuse is missing\n')
    return false
  }
}

/** Waits for an active MDS with a standby, and returns the active one. */
async function activeMds(cluster: UpCluster): Promise<{ id: string; pid: number }> {
  for (; ; await pause(POLL_MS)) {
    const name = /0=(\w+)=up:active\} 1 up:standby/.exec(await cluster.ok('mds', 'stat'))?.[1]
    const { id, pid } = (await cluster.daemons()).find((daemon) => daemon.id === `mds.${name}`) ?? {}
    if (id && pid) return { id, pid }
  }
}

/**
 * Kills the active MDS and starts it again as the standby. The takeover may still be in progress when this returns.
 * @param justBefore runs immediately before the kill, so that its changes may be missing from the journal.
 */
export async function takeOver(cluster: UpCluster, justBefore?: () => Promise<unknown>): Promise<void> {
  const { id, pid } = await activeMds(cluster)
  await justBefore?.()
  process.kill(pid, 'SIGKILL')
  while ((await cluster.daemons()).some((daemon) => daemon.pid === pid && daemon.state === 'running')) await pause(POLL_MS)
  await cluster.ok('cluster', 'start', id)
}

/** Mounts the file system on a new folder in the cluster's directory. Disposing of the result unmounts it. */
export async function mountFuse(
  cluster: Pick<UpCluster, 'dir' | 'endWith'>,
  name: string,
  ...options: string[]
): Promise<{ path: string } & AsyncDisposable> {
  const path = join(cluster.dir, name)
  mkdirSync(path)
  const { dev } = statSync(path)
  const env = { ...process.env, ...new CephPrograms(cluster.dir).env }
  const daemon = spawn('ceph-fuse', ['-f', path, '--log-file=', '--admin-socket=', ...options], {
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  cluster.endWith(daemon)
  let said = ''
  daemon.stderr.on('data', (chunk) => {
    said = `${said}${chunk}`.slice(-4000)
  })
  while ((await stat(path)).dev === dev) {
    if (daemon.exitCode !== null || daemon.signalCode !== null) throw new Error(`ceph-fuse did not mount: ${said}`)
    await pause(POLL_MS)
  }
  return {
    path,
    async [Symbol.asyncDispose]() {
      await run('fusermount', ['-uz', path])
      if ((await exited(daemon)) !== 0) throw new Error(`ceph-fuse did not exit cleanly: ${said}`)
    },
  }
}
