// `npm run tool -- reboot`: installs the service in a Debian guest under qemu's software emulation, and reboots the guest (guest.sh). It needs root,
// and the guest's files from `.ci/install-service-guest`. The guest has no network device.
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { buildInitrd, findGuestParts, Guest } from '../support/guest.ts'
import { root } from '../support/program.ts'

const SCRIPT = join(import.meta.dirname, 'guest.sh')
const DEBIAN = join(root, '.tmp', 'clients', 'service-guest', 'root.tar')
const CHECK_UNIT = '[Service]\nExecStart=/bin/bash /guest.sh\nStandardOutput=tty\nTTYPath=/dev/ttyS0\n'
const FSTAB = '/dev/vdb /mnt/early ext4 nofail,x-systemd.device-timeout=0 0 0\n/dev/vdc /mnt/late ext4 noauto 0 0\n'

function buildRoot(tree: string): void {
  const at = (path: string): string => join(tree, path)
  mkdirSync(tree)
  execFileSync('tar', ['-xf', DEBIAN, '-C', tree, '--exclude=./dev/*'])
  for (const folder of ['mnt/early', 'mnt/late']) mkdirSync(at(folder))
  cpSync(process.execPath, at('usr/local/bin/node'))
  const dependencies = execFileSync('npm', ['query', '.prod:not(:root)'], { cwd: root, encoding: 'utf8', maxBuffer: 64 << 20 })
  const folders = (JSON.parse(dependencies) as { path: string }[]).map(({ path }) => relative(root, path))
  for (const path of ['package.json', 'dist', ...folders]) cpSync(join(root, path), at(`opt/sepiola/${path}`), { recursive: true })
  writeFileSync(at('usr/local/bin/sepiola'), '#!/bin/sh\nexec node /opt/sepiola/dist/sepiola.js "$@"\n', { mode: 0o755 })
  cpSync(SCRIPT, at('guest.sh'))
  writeFileSync(at('etc/fstab'), FSTAB)
  writeFileSync(at('etc/hostname'), 'guest\n')
  writeFileSync(at('etc/systemd/system/check.service'), CHECK_UNIT)
  symlinkSync('../check.service', at('etc/systemd/system/multi-user.target.wants/check.service'))
  // A login prompt would take the console.
  symlinkSync('/dev/null', at('etc/systemd/system/serial-getty@ttyS0.service'))
}

const parts = await findGuestParts()
if (typeof parts === 'string') throw new Error(`the guest needs ${parts}`)
if (!existsSync(DEBIAN)) throw new Error(`${DEBIAN} does not exist: run .ci/install-service-guest first`)
const work = mkdtempSync(join(tmpdir(), 'sepiola-reboot-'))
try {
  buildRoot(join(work, 'root'))
  const disks = ['system', 'early', 'late'].map((name, n) => {
    const image = join(work, `${name}.img`)
    execFileSync('mke2fs', ['-q', '-t', 'ext4', ...(n === 0 ? ['-d', join(work, 'root')] : []), image, '2G'])
    return image
  })
  const initrd = buildInitrd(parts, work, 'mount -t ext4 /dev/vda /mnt && exec switch_root /mnt /sbin/init')
  // WebAssembly's SIMD needs SSE 4.1, which qemu's default processor lacks. The guest's clock counts instructions, so a busy
  // host causes no timeouts, and waiting takes no time.
  const more = ['-cpu', 'Westmere', '-icount', 'shift=0,sleep=off', '-rtc', 'clock=vm']
  const guest = new Guest(parts, initrd, disks, ['systemd.show_status=0'], { memoryMiB: 2048, mayReboot: true, more })
  guest.child.stdout?.on('data', (chunk: Buffer) => process.stderr.write(chunk))
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void guest.kill())
  await guest.ended()
  const expected = [...readFileSync(SCRIPT, 'utf8').matchAll(/^ *pass (.+)$/gm)].map(([, check]) => check)
  const missing = expected.filter((check) => !guest.lines('PASS').includes(check as string))
  console.log(missing.length === 0 ? `all ${expected.length} checks passed` : `not passed: ${missing.join('; ')}`)
  process.exitCode = missing.length === 0 ? 0 : 1
} finally {
  rmSync(work, { recursive: true, force: true })
}
