// nfs-ganesha with its Ceph back end, in namespaces of its own so that it touches neither the machine's ports nor its rpcbind.
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { lacks, PYTHON } from '../support/ceph-programs.ts'
import { run } from '../support/program.ts'

const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']
const SET_UP = 'ip link set lo up && mount -t tmpfs run /run && mkdir /run/rpcbind && exec "$@"'
const isolated = (command: readonly string[], timeoutMs = 10_000) =>
  run('unshare', [...NAMESPACES, 'sh', '-c', SET_UP, 'sh', ...command], { timeoutMs })

const PROBE =
  'import ctypes, glob; ctypes.CDLL("libnfs.so.13"); assert glob.glob("/usr/lib*/**/ganesha/libfsalceph.so") + glob.glob("/usr/lib*/ganesha/libfsalceph.so")'
const isMissing = (await lacks('ganesha.nfsd', 'rpcbind', 'rpcinfo')) || (await isolated([PYTHON, '-c', PROBE])).code !== 0
if (isMissing) process.stderr.write('the test with NFS is skipped: it needs root, nfs-ganesha-ceph, rpcbind and libnfs13\n')

test.skipIf(isMissing)('an NFS client reads and writes, and its handles survive takeovers', async () => {
  const { code, stdout, stderr } = await isolated([process.execPath, join(import.meta.dirname, 'programs/nfs-round.ts')], 230_000)
  expect(code, stdout + stderr).toBe(0)
  expect(stdout).toContain('handles survive a restart of the gateway')
})
