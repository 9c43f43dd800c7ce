// A container engine for tests: podman with Docker's API, and the image that it builds from the Dockerfile.
// It runs in network, mount and process namespaces of its own and keeps its files in a temporary folder, so it leaves nothing behind.
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { end, hold, whyNoHosts } from '../hosts.ts'
import { hasProgram, type RunResult, root, run } from '../program.ts'

export const IMAGE = 'localhost/sepiola:local'
const BASE_IMAGE = join(root, '.tmp/clients/base-image/base.tar')
const COMPOSE = join(root, '.tmp/clients/docker-compose/bin/docker-compose')
const TIMEOUT_MS = 600_000

/** Returns the reason why no engine can run on this machine, or undefined if one can. */
export async function whyNoEngine(): Promise<string | undefined> {
  for (const name of ['podman', 'crun', 'iptables', 'catatonit']) if (!(await hasProgram(name))) return `${name} is not installed`
  const missing = [BASE_IMAGE, COMPOSE].find((path) => !existsSync(path))
  return missing ? `${missing} is missing: .ci/run installs it` : whyNoHosts()
}

/** The machine's control groups stay untouched, and short image names refer to local images. */
const engineConf = (folder: string): string => `[containers]
cgroups = "disabled"
default_ulimits = []
log_driver = "k8s-file"
init_path = "/usr/bin/catatonit"
[engine]
cgroup_manager = "cgroupfs"
compat_api_enforce_docker_hub = false
events_logger = "file"
runtime = "crun"
image_copy_tmp_dir = "${folder}"
[network]
network_backend = "netavark"
network_config_dir = "${folder}/networks"
`
const storageConf = (folder: string): string => `[storage]
driver = "overlay"
graphroot = "${folder}/storage"
runroot = "/run/storage"
`
/** podman has fixed paths below these folders, and crun refuses a hybrid layout of control groups. */
const PRIVATE_MOUNTS = [
  'ip link set lo up',
  'resolver=$(cat /etc/resolv.conf) && resolver_file=$(realpath /etc/resolv.conf)',
  'for folder in /run /dev/shm /var/lib/containers; do mkdir -p $folder && mount -t tmpfs tmpfs $folder; done',
  '{ [ -e "$resolver_file" ] || { mkdir -p "$(dirname "$resolver_file")" && echo "$resolver" >"$resolver_file"; }; }',
  '{ ! mountpoint -q /sys/fs/cgroup/unified || umount /sys/fs/cgroup/unified; }',
].join(' && ')

export class Engine {
  readonly folder = mkdtempSync(join(tmpdir(), 'sepiola-engine-'))
  readonly #env = {
    CONTAINERS_CONF: join(this.folder, 'containers.conf'),
    CONTAINERS_STORAGE_CONF: join(this.folder, 'storage.conf'),
    DOCKER_CONFIG: this.folder,
    DOCKER_HOST: `unix://${this.folder}/engine.sock`,
    TESTCONTAINERS_RYUK_DISABLED: 'true',
    TESTCONTAINERS_HOST_OVERRIDE: '127.0.0.1',
    // If the tests themselves run in a container, the Python module would otherwise look for that container's gateway.
    TESTCONTAINERS_CONNECTION_MODE: 'docker_host',
  }
  #holder: ChildProcess | undefined

  /** Starts the engine and builds the image, unless SEPIOLA_TEST_IMAGE names an archive of it from `podman save`. */
  async start(): Promise<void> {
    writeFileSync(this.#env.CONTAINERS_CONF, engineConf(this.folder))
    writeFileSync(this.#env.CONTAINERS_STORAGE_CONF, storageConf(this.folder))
    writeFileSync(join(this.folder, 'config.json'), '{}')
    this.#holder = await hold(['unshare', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'], PRIVATE_MOUNTS)
    await this.#build()
    this.#spawn(['podman', 'system', 'service', '--time=0', this.#env.DOCKER_HOST])
    while (!existsSync(join(this.folder, 'engine.sock'))) await sleep(100)
    // Without systemd, podman has no timers for health checks.
    const due = 'podman ps --quiet --filter health=starting --filter health=unhealthy'
    this.#spawn(['sh', '-c', `while sleep 1; do for id in $(${due}); do podman healthcheck run $id; done; done`])
  }

  /** Only the build uses the machine's network, to install packages. It also reads npm's cache, through an overlay. */
  async #build(): Promise<void> {
    const settings = [
      'NODE_EXTRA_CA_CERTS=/usr/local/share/host-ca.crt',
      'PATH=/usr/local/bin:/usr/sbin:/usr/bin',
      'npm_config_prefer_offline=true',
    ]
    await this.podman('import', ...settings.map((one) => `--change=ENV=${one}`), BASE_IMAGE, 'node:24-slim')
    const archive = process.env['SEPIOLA_TEST_IMAGE']
    if (archive) return void (await this.podman('load', `--input=${archive}`))
    const cache = (await run('npm', ['config', 'get', 'cache'])).stdout.trim()
    mkdirSync(cache, { recursive: true })
    const flags = ['--network=host', '--layers=false', '--pull-never', `--volume=${cache}:/root/.npm:O`]
    const command = [...this.#enter.slice(1), 'podman', 'build', ...flags, `--tag=${IMAGE}`, root]
    outputOf(command, await run('nsenter', command, { env: this.#env, timeoutMs: TIMEOUT_MS }))
  }

  get #enter(): string[] {
    const ns = `/proc/${this.#holder?.pid}/ns`
    return [`--net=${ns}/net`, `--mount=${ns}/mnt`, `--pid=${ns}/pid_for_children`]
  }

  /** Starts a process that exits with the engine. */
  #spawn(command: readonly string[]): void {
    spawn('nsenter', [...this.#enter, ...command], { env: { ...process.env, ...this.#env }, stdio: 'ignore' })
  }

  /** Runs a command on the engine's host, where the containers' ports are published. */
  run(...command: string[]): Promise<RunResult> {
    return run('nsenter', [...this.#enter, ...command], { env: this.#env, timeoutMs: TIMEOUT_MS })
  }
  /** Expects success. @returns standard output. */
  async ok(...command: string[]): Promise<string> {
    return outputOf(command, await this.run(...command))
  }
  podman(...args: string[]): Promise<string> {
    return this.ok('podman', ...args)
  }
  compose(file: string, ...args: string[]): Promise<string> {
    return this.ok(COMPOSE, '--file', file, ...args)
  }

  async stop(): Promise<void> {
    await end(this.#holder)
    rmSync(this.folder, { recursive: true, force: true })
  }
}

function outputOf(command: readonly string[], { code, stdout, stderr }: RunResult): string {
  if (code !== 0) throw new Error(`${command.join(' ')} failed with ${code}: ${stdout.slice(-4000)}${stderr.slice(-4000)}`)
  return stdout
}
