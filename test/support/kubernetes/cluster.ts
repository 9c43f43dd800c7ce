// A real Kubernetes of one node for tests, with containerd, CoreDNS, and Traefik as its ingress controller. node.sh starts the programs.
//
// It runs in a user namespace whose root is an unprivileged user of the machine, so the kernel refuses every change to the machine's
// sysctls and control groups. The pods therefore have no control groups, and their limits are not enforced. Its network has no way out.
import { type ChildProcess, spawn } from 'node:child_process'
import { chmodSync, chownSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Engine, IMAGE, whyNoEngine } from '../containers/engine.ts'
import { end, hold } from '../hosts.ts'
import { hasProgram, root, run } from '../program.ts'

const CLIENTS = join(root, '.tmp/clients')
const PACKAGES = ['kubernetes-server', 'kubernetes-node', 'kubernetes-client', 'kubernetes-helm', 'etcd', 'coredns', 'traefik']
const PAUSE = 'localhost/pause:local'
/** The machine's user and group ID of the node's root. */
const NODE_ROOT = 1_900_000_000
const VOLUMES = 16
const TIMEOUT_MS = 600_000

/** Returns the reason why Kubernetes cannot run on this machine, or undefined if it can. */
export async function whyNoKubernetes(): Promise<string | undefined> {
  for (const name of ['containerd', 'runc', '/usr/lib/cni/bridge', 'openssl'])
    if (!(await hasProgram(name))) return `${name} is not installed`
  const missing = PACKAGES.find((name) => !existsSync(join(CLIENTS, name, 'bin')))
  if (missing) return `${missing} is missing: .ci/install-clients --release installs it`
  return (await run('unshare', ['--user', 'true'])).code === 0 ? whyNoEngine() : 'cannot create user namespaces'
}

/** Builds Sepiola's image, and the image that holds a pod's namespaces. */
async function saveImages(archive: string): Promise<void> {
  const engine = new Engine()
  try {
    await engine.start()
    const files = join(engine.folder, 'pause.tar')
    await engine.ok('tar', '--create', '--dereference', `--file=${files}`, '--directory=/usr/bin', 'catatonit')
    await engine.podman('import', '--change=ENTRYPOINT ["/catatonit", "-P"]', files, PAUSE)
    await engine.podman('save', '--multi-image-archive', `--output=${archive}`, IMAGE, PAUSE)
    chmodSync(archive, 0o644)
  } finally {
    await engine.stop()
  }
}

export class Kubernetes {
  readonly folder = mkdtempSync(join(tmpdir(), 'sepiola-kubernetes-'))
  readonly caFile = join(this.folder, 'cert.pem')
  #user: ChildProcess | undefined
  #node: ChildProcess | undefined

  async start(): Promise<void> {
    const { folder } = this
    await saveImages(join(folder, 'images.tar'))
    cpSync(join(import.meta.dirname, 'node.sh'), join(folder, 'node.sh'))
    chownSync(folder, NODE_ROOT, NODE_ROOT)
    // The node's root may be unable to enter the repository.
    const withClients = 'mount --mkdir --bind --read-only "$0" "$1" && shift && exec unshare --user "$@"'
    this.#user = await hold(['unshare', '--mount', 'sh', '-c', withClients, CLIENTS, join(folder, 'clients')])
    for (const map of ['uid_map', 'gid_map']) writeFileSync(`/proc/${this.#user.pid}/${map}`, `0 ${NODE_ROOT} 65536`)
    const own = ['--net', '--uts', '--ipc', '--pid', '--fork', '--kill-child', '--mount-proc']
    this.#node = await hold(['nsenter', `--target=${this.#user.pid}`, '--user', '--mount', 'unshare', ...own])
    await this.ok(['--user', '--mount', '--uts', '--ipc', 'env', '--ignore-environment', `--chdir=${folder}`, 'bash', 'node.sh'])
    await this.#addVolumes()
  }

  get #enter(): string[] {
    return [`--target=${this.#node?.pid}`, '--net', `--pid=/proc/${this.#node?.pid}/ns/pid_for_children`]
  }

  /** Runs a command in the repository's folder and the node's network, and expects success. @returns standard output. */
  async ok(command: readonly string[], input?: string): Promise<string> {
    const PATH = [...PACKAGES.map((name) => join(CLIENTS, name, 'bin')), process.env['PATH']].join(':')
    const env = { PATH, HOME: this.folder, KUBECONFIG: join(this.folder, 'kubeconfig'), NO_PROXY: '*' }
    const { code, stdout, stderr } = await run('nsenter', [...this.#enter, ...command], { env, input, cwd: root, timeoutMs: TIMEOUT_MS })
    if (code !== 0) throw new Error(`${command.join(' ')} failed with ${code}: ${stdout}${stderr}`)
    return stdout
  }

  /** Offers volumes that look like newly formatted disks. */
  async #addVolumes(): Promise<void> {
    const nodeAffinity = {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] }] },
    }
    const items = Array.from({ length: VOLUMES }, (_, n) => {
      const name = `volume-${n}`
      const path = join(this.folder, 'volumes', name)
      for (const folder of [path, join(path, 'lost+found')]) {
        mkdirSync(folder)
        chownSync(folder, NODE_ROOT, NODE_ROOT)
      }
      const spec = { capacity: { storage: '100Gi' }, accessModes: ['ReadWriteOnce'], local: { path }, nodeAffinity }
      return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec }
    })
    await this.ok(['kubectl', 'create', '--filename=-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
  }

  /** Starts a process in the node's network, which exits with the node. */
  spawn(...command: string[]) {
    return spawn('nsenter', [...this.#enter, ...command], { stdio: ['pipe', 'pipe', 'inherit'] })
  }

  async stop(): Promise<void> {
    await end(this.#node)
    this.#user?.stdin?.end()
    await end(this.#user)
    rmSync(this.folder, { recursive: true, force: true })
  }
}
