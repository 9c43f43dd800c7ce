// The Dockerfile, the compose file and the Kubernetes manifests, as far as no engine is needed: their schemas, and in the long run the Dockerfile's npm
// commands, then each container's entry point with its arguments, user, hostname and volumes on a host of namespaces.
import { chmodSync, chownSync, copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Host, Network, whyNoHosts } from '../support/hosts.ts'
import { isLong } from '../support/length.ts'
import { root, run } from '../support/program.ts'
import { startClients, untilAnyMayFail } from '../support/three-hosts.ts'

interface Container {
  readonly hostname: string
  /** Under which the others find it. */
  readonly name: string
  readonly args: readonly string[]
}

function tool(folder: string, name = folder): string | undefined {
  const path = join(root, '.tmp/clients', folder, 'bin', name)
  if (existsSync(path)) return path
  console.warn(`the tests that need ${name} are skipped: .ci/install-clients fetches it`)
  return undefined
}
const compose = tool('docker-compose')
const validator = tool('kubernetes-validate')
const whyNot = isLong ? await whyNoHosts() : undefined
if (whyNot) console.warn(`the containers' commands are not run: ${whyNot}`)
const MANIFESTS = join(root, 'deploy/kubernetes.yaml')

async function must(command: string, args: readonly string[], options?: Parameters<typeof run>[2]): Promise<string> {
  const { code, stdout, stderr } = await run(command, args, options)
  expect(code, `${command} ${args.join(' ')}: ${stdout}${stderr}`).toBe(0)
  return stdout
}

async function composeContainers(): Promise<Container[]> {
  const text = await must(compose as string, ['-f', join(root, 'deploy/compose.yaml'), 'config', '--format', 'json'])
  const { services } = JSON.parse(text) as { services: Record<string, { hostname: string; command: string[] }> }
  return Object.entries(services).map(([name, { hostname, command }]) => ({ name, hostname, args: command }))
}

interface Manifest {
  readonly kind: string
  readonly metadata: { name: string }
  readonly spec: {
    replicas: number
    serviceName: string
    updateStrategy?: object
    template: { spec: { containers: [{ args: string[] }] } }
  }
}
async function statefulSets(): Promise<Manifest[]> {
  const script = 'import json, sys, yaml; print(json.dumps(list(yaml.safe_load_all(open(sys.argv[1])))))'
  const manifests = JSON.parse(await must(join(dirname(validator as string), 'python'), ['-c', script, MANIFESTS])) as Manifest[]
  return manifests.filter(({ kind }) => kind === 'StatefulSet')
}
async function pods(): Promise<Container[]> {
  return (await statefulSets())
    .flatMap(({ metadata, spec }) => Array.from({ length: spec.replicas }, (_, n) => ({ hostname: `${metadata.name}-${n}`, spec })))
    .map(({ hostname, spec }) => ({
      hostname,
      name: `${hostname}.${spec.serviceName}.default.svc.cluster.local`,
      args: spec.template.spec.containers[0].args.map((arg) => arg.replaceAll('$(POD)', hostname).replaceAll('$(NAMESPACE)', 'default')),
    }))
}

test.skipIf(!compose)('compose takes its file, in which one container makes the cluster and two join', async () => {
  expect((await composeContainers()).map(({ args }) => args[0])).toEqual(['up', 'join', 'join'])
})
test.skipIf(!validator)("the manifests fit Kubernetes' schemas, without any unknown field", async () => {
  expect((await must(validator as string, ['--strict', MANIFESTS])).match(/ passed for resource /gm)).toHaveLength(5)
})
test.skipIf(!validator)('a new image restarts no pod by itself, so the monitors keep their majority', async () => {
  expect((await statefulSets()).map(({ spec }) => spec.updateStrategy)).toEqual([{ type: 'OnDelete' }, { type: 'OnDelete' }])
})

describe.skipIf(!isLong || whyNot)('the containers, on hosts of namespaces (npm run test:long)', () => {
  const dockerfile = readFileSync(join(root, 'Dockerfile'), 'utf8')
  const said = (instruction: string): string[] =>
    [...dockerfile.matchAll(new RegExp(`^${instruction} (.*)$`, 'gm'))].map(([, rest]) => rest ?? '')
  const [uid = 0, gid = 0] = said('USER').join().split(':').map(Number)
  const [, dataDir = ''] = said('ENV').join().split('SEPIOLA_DIR=')
  let folder: string
  let PATH: string

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sepiola-deploy-'))
    chmodSync(folder, 0o755)
    const [build, image] = [join(folder, 'build'), join(folder, 'image')]
    const files = (await must('git', ['ls-files', '--cached', '--others', '--exclude-standard'], { cwd: root })).trim().split('\n')
    for (const file of files) if (existsSync(join(root, file))) cpSync(join(root, file), join(build, file))
    mkdirSync(join(image, 'bin'), { recursive: true })
    copyFileSync(process.execPath, join(image, 'bin/node'))
    PATH = `${image}/bin:${process.env['PATH']}`
    const [pack = '', install = ''] = said('RUN').filter((line) => line.startsWith('npm '))
    await must('sh', ['-c', pack], { cwd: build, env: { PATH, npm_config_prefer_offline: 'true' }, timeoutMs: 600_000 })
    copyFileSync(join(build, 'sepiola.tgz'), join(image, 'sepiola.tgz'))
    rmSync(build, { recursive: true })
    await must('sh', ['-c', install], { cwd: image, env: { PATH, npm_config_prefix: image, npm_config_cache: join(folder, 'cache') } })
  }, 900_000)
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  test.for([
    { by: 'compose', containersOf: composeContainers, needs: compose },
    { by: 'Kubernetes', containersOf: pods, needs: validator },
  ])(
    'of $by form a cluster that outlives any one, and a stop of all',
    { timeout: 600_000 },
    async ({ by, containersOf, needs }, { skip }) => {
      skip(!needs)
      const containers = await containersOf()
      const volumes = join(folder, by)
      /** /join is shared: in Kubernetes the Secret is a copy of it. */
      const inVolumes = (text: string, n: number): string =>
        text.replace(/(^|=)\/data\b/, `$1${volumes}/data${n}`).replace(/(^|=)\/join\b/, `$1${volumes}/join`)
      for (const volume of ['join', 'data0', 'data1', 'data2']) {
        mkdirSync(join(volumes, volume), { recursive: true })
        chownSync(join(volumes, volume), uid, gid)
      }
      const network = await Network.make(volumes, [...containers.map(({ hostname, name }) => [hostname, name]), ['client']])
      const hosts = network.hosts as [Host, Host, Host, Host]
      const entryPoint = ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups', ...JSON.parse(said('ENTRYPOINT').join())]
      const envOf = (n: number): NodeJS.ProcessEnv => ({ PATH, HOME: volumes, SEPIOLA_DIR: inVolumes(dataDir, n) })
      /** Resolves once it says that it runs. */
      const start = (n: number): Promise<void> =>
        new Promise((resolve, reject) => {
          const child = (hosts[n] as Host).spawn([...entryPoint, ...(containers[n]?.args ?? []).map((arg) => inVolumes(arg, n))], envOf(n))
          let text = ''
          child.stdout.resume()
          child.stderr.on('data', (chunk) => {
            text += chunk
            if (text.includes('running;')) resolve()
          })
          child.once('exit', () => reject(new Error(`${containers[n]?.name} has ended: ${text}`)))
        })
      const exec = async <T>(...words: string[]): Promise<T> => {
        const { stdout, stderr } = await hosts[1].run([...entryPoint, ...words, '--format', 'json'], { env: envOf(1) })
        return JSON.parse(stdout || JSON.stringify(stderr))
      }
      try {
        await start(0)
        await expect.poll(() => readFileSync(join(volumes, 'join/token'), 'utf8')).toMatch(/^sepiola1-/)
        await Promise.all([start(1), start(2)])
        const endpoints = containers.map(({ name }) => `https://${name}:9000`)
        const clients = startClients(hosts[3], inVolumes(dataDir, 0), endpoints)
        await clients('write 3')
        expect((await untilAnyMayFail(exec)).map(({ name }) => name).sort()).toEqual(containers.map(({ hostname }) => hostname).sort())
        await hosts[0].powerOff()
        await clients('write 3')
        await Promise.all([hosts[1].powerOff(), hosts[2].powerOff()])
        rmSync(join(volumes, 'join/token'))
        for (const n of [0, 2, 1]) await (hosts[n] as Host).powerOn().then(() => start(n))
        await untilAnyMayFail(exec)
        expect((await clients('check')).lost).toEqual([])
      } finally {
        await network.close()
      }
    },
  )
})
