// A Linux guest whose kernel is a client of a test cluster. The test runs shell commands in it, which travel over the serial console.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildInitrd, findGuestParts, Guest, type GuestParts } from '../guest.ts'
import { hasProgram, run, type UpCluster } from '../program.ts'

/** The kernel loads ciphers on demand with modprobe, which the guest lacks. */
const MODULES = ['virtio_net', 'cbc', 'ctr', 'ghash-generic', 'gcm', 'rbd', 'ceph']

// The cluster's maps name 127.0.0.1. The guest leaves its own loopback down, and routes that address to qemu, which connects to this
// machine's. It has no other route.
const SCRIPT = `
stty -echo
dmesg -n 1
echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
ip link set eth0 up
ip addr add 10.0.2.15/24 dev eth0
ip route add 127.0.0.1/32 via 10.0.2.2
echo READY now
while read -r id command; do
  (sh -ec "$(echo "$command" | base64 -d)" > /tmp/output.$id 2>&1; echo "RESULT$id $? $(tail -c 3000 /tmp/output.$id | base64 -w 0)") &
done`

export interface GuestResult {
  readonly code: number
  /** The last 3,000 bytes of standard output and standard error, trimmed. */
  readonly output: string
}

/** Finds the parts of a guest. If this machine lacks one of them or of `programs`, prints a notice and returns undefined. */
export async function findKernelParts(...programs: string[]): Promise<GuestParts | undefined> {
  const parts = await findGuestParts()
  let missing = typeof parts === 'string' ? parts : undefined
  for (const name of ['cc', ...programs]) if (!(await hasProgram(name))) missing ??= name
  if (missing === undefined && typeof parts !== 'string') return parts
  process.stderr.write(`tests with the kernel's Ceph client are skipped: ${missing} is missing\n`)
  return undefined
}

export class KernelClient {
  readonly #guest: Guest
  #commands = 0

  private constructor(guest: Guest) {
    this.#guest = guest
  }

  /** Boots a guest that has `programs`, `fsx`, and the cluster's configuration and keyring at their paths on this machine. */
  static async boot(parts: GuestParts, cluster: UpCluster, programs: readonly string[]): Promise<KernelClient> {
    const dir = mkdtempSync(join(tmpdir(), 'sepiola-kernel-'))
    try {
      execFileSync('cc', ['-O2', '-o', join(dir, 'fsx'), join(import.meta.dirname, 'fsx.c')])
      const found = await Promise.all(programs.map(async (name) => (await run('sh', ['-c', `command -v ${name}`])).stdout.trim()))
      const [conf, keyring] = [join(cluster.dir, 'ceph.conf'), join(cluster.dir, 'ceph.client.admin.keyring')]
      const files = { '/etc/ceph/ceph.conf': readFileSync(conf), [keyring]: readFileSync(keyring) }
      const initrd = buildInitrd(parts, dir, SCRIPT, { hasDisk: false, modules: MODULES, programs: [join(dir, 'fsx'), ...found], files })
      const more = ['-netdev', 'user,id=net,ipv6=off', '-device', 'virtio-net-pci,netdev=net,romfile=']
      const guest = new Guest(parts, initrd, [], ['cryptomgr.notests'], { memoryMiB: 512, more })
      cluster.endWith(guest.child)
      await guest.waitFor('READY', 1)
      return new KernelClient(guest)
    } finally {
      rmSync(dir, { recursive: true, force: true })
    }
  }

  /** Runs a script of at most 3,000 bytes until its first failure. Several scripts may run concurrently. */
  async run(script: string): Promise<GuestResult> {
    const id = ++this.#commands
    this.#guest.type(`${id} ${Buffer.from(script).toString('base64')}`)
    const [line = ''] = await this.#guest.waitFor(`RESULT${id}`, 1)
    const [code, output = ''] = line.split(' ')
    return { code: Number(code), output: Buffer.from(output, 'base64').toString().trim() }
  }
  /** Expects success. @returns the output. */
  async ok(script: string): Promise<string> {
    const { code, output } = await this.run(script)
    if (code === 0) return output
    throw new Error(`${script}\nfailed in the guest with ${code}: ${output}\n${(await this.run('dmesg | tail -n 25')).output}`)
  }

  /** Returns the kernel's messages about bugs, and about messages that it could not decode or did not expect. */
  async complaints(): Promise<string> {
    const pattern = 'WARNING:|BUG|corrupt|failed to decode|bad |unknown message|> preallocated|problem parsing|EXT4-fs error'
    return (await this.run(`dmesg | grep -E '${pattern}'`)).output
  }

  /** Starts fsx on one file, which `paths` may name through several mounts. */
  fsx(name: string, seed: number, ...paths: string[]): Fsx {
    return new Fsx(this, `/tmp/${name}`, seed, paths)
  }

  powerOff(): Promise<void> {
    return this.#guest.kill()
  }
}

/** A running fsx. */
export class Fsx {
  /** After `stop`, the guest's file with the expected content. */
  readonly model: string
  readonly #guest: KernelClient
  readonly #prefix: string
  readonly #ended: Promise<unknown>

  constructor(guest: KernelClient, prefix: string, seed: number, paths: readonly string[]) {
    this.model = `${prefix}.model`
    this.#guest = guest
    this.#prefix = prefix
    const fsx = `fsx ${seed} ${prefix}.stop ${this.model} ${paths.join(' ')}`
    this.#ended = guest.ok(`${fsx} >> ${prefix}.log || { tail -n 20 ${prefix}.log; false; }`)
    // `advance` and `stop` report the failure.
    this.#ended.catch(() => {})
  }

  /** Waits until fsx has begun and completed another batch of operations. @throws Error if fsx finds a fault. */
  async advance(): Promise<void> {
    const lines = `$(wc -l < ${this.#prefix}.log)`
    const wait = `touch ${this.#prefix}.log; goal=$((${lines} + 2)); while [ ${lines} -lt $goal ]; do sleep 0.5; done`
    await Promise.race([this.#ended, this.#guest.ok(wait)])
  }
  /** @throws Error if fsx finds a fault. */
  async stop(): Promise<void> {
    await this.#guest.ok(`touch ${this.#prefix}.stop`)
    await this.#ended
  }
}
