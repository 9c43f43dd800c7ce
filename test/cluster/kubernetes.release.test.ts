// The Helm chart and deploy/kubernetes.yaml on a real Kubernetes of one node, with the samples of docs/operations/kubernetes.md.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { sampleWith } from '../support/kubernetes/chart.ts'
import { Kubernetes, whyNoKubernetes } from '../support/kubernetes/cluster.ts'
import { eventually, Namespace } from '../support/kubernetes/namespace.ts'
import { run } from '../support/program.ts'

const whyNot = await whyNoKubernetes()
if (whyNot) console.warn(`the tests on Kubernetes are skipped: ${whyNot}`)

/** Small requests let all installations share two cores. */
const SMALL = { resources: { requests: { cpu: '10m', memory: '100Mi' } } }
const CLUSTER = { ...SMALL, mode: 'cluster', antiAffinity: 'preferred' }
const hostOf = (host: string) => ({ host, tlsSecret: 'certificate' })
/** Helm 4's default way of waiting has a race, in which it reports a resource that is still terminating as an error. */
const UNINSTALL = 'helm uninstall sepiola --wait=legacy --cascade foreground'
const RESTARTS = 'kubectl get pods --output jsonpath={..restartCount}'

/** Returns what a kubelet, kube-proxy and containerd change by default. */
async function machineSettings(): Promise<string> {
  const script = `cd /proc/sys
    grep . vm/{overcommit_memory,panic_on_oom} kernel/{panic*,keys/*} net/ipv4/{ip_forward,conf/all/*} net/netfilter/nf_conntrack_{max,buckets}
    find /sys/fs/cgroup -name 'kubepods*' -o -name k8s.io
    ls -d /var/lib/{kubelet,containerd,cni} /var/log/pods /opt/containerd`
  return (await run('bash', ['-c', script])).stdout
}

describe.skipIf(whyNot).concurrent('Kubernetes', () => {
  let kubernetes: Kubernetes
  let settings: string
  beforeAll(async () => {
    settings = await machineSettings()
    kubernetes = new Kubernetes()
    await kubernetes.start()
  })
  afterAll(async () => {
    await kubernetes.stop()
    expect(await machineSettings()).toBe(settings)
  })

  /** Sends a request to the ingress controller. */
  const curl = (...args: string[]): Promise<string> =>
    kubernetes.ok([
      'curl',
      '-sS',
      '--fail-with-body',
      '--connect-to',
      '::127.0.0.1:',
      '--noproxy',
      '*',
      '--cacert',
      kubernetes.caFile,
      ...args,
    ])
  const signed = (keys: string, ...args: string[]): Promise<string> =>
    curl('--aws-sigv4', 'aws:amz:us-east-1:s3', '--user', keys, '--header', 'x-amz-content-sha256: UNSIGNED-PAYLOAD', ...args)
  const get = (keys: string, url: string): Promise<string> => eventually(() => signed(keys, url))
  const put = (keys: string, url: string, text: string): Promise<string> =>
    eventually(() => signed(keys, '--request', 'PUT', '--header', 'content-type: text/plain', '--data-binary', text, url))
  const signIn = async (host: string, accessKey: string, secretKey: string): Promise<unknown> =>
    JSON.parse(await eventually(() => curl('--json', JSON.stringify({ accessKey, secretKey }), `https://${host}/api/session`)))

  test('a server keeps its objects and its password through a deleted pod, an upgrade and a reinstallation', async () => {
    await using space = await Namespace.create(kubernetes, 'server')
    const values = { ...SMALL, ...parse(sampleWith('extraEnv:')) }
    await space.sh('kubectl create secret generic gallery --from-literal secretKey=gallery-secret')
    await space.helm('install', values)
    const password = await space.rootPassword()
    await put('gallery:gallery-secret', 'https://s3.example.test/photos/cat', 'meow')
    expect(await signIn('dashboard.example.test', 'admin', password)).toMatchObject({ cluster: { isServer: true } })

    const report = await space.underLoad({ maxAttempts: 40 }, async () => {
      await space.restart('sepiola-0')
      await space.helm('upgrade', { ...values, setup: { buckets: [{ name: 'added' }] } })
    })
    expect(report.failures).toEqual([])
    expect(await get(`admin:${password}`, 'https://s3.example.test/')).toContain('<Name>added</Name>')

    await space.sh(UNINSTALL)
    await expect(space.helm('install', CLUSTER)).rejects.toThrow('the volumes of sepiola belong to a server')
    await space.helm('install', values)
    expect(await get(`admin:${password}`, 'https://s3.example.test/photos/cat')).toBe('meow')

    await space.sh(UNINSTALL)
    await space.helm('install', { ...values, persistence: { existingClaim: 'data-sepiola-0' } })
    expect(await get(`admin:${password}`, 'https://s3.example.test/photos/cat')).toBe('meow')
    // Prometheus scrapes a pod at its IP address.
    const address = await space.sh('kubectl get pod sepiola-0 --output jsonpath={.status.podIP}')
    expect(await space.sh(`curl -sSf --noproxy '*' http://${address}:9001/metrics`)).toContain('ceph_health_status')
  })

  test('a cluster fails no request through its ingress while a pod is deleted and while it is upgraded', async () => {
    await using space = await Namespace.create(kubernetes, 'cluster')
    const values = { ...CLUSTER, ingress: { s3: hostOf('cluster.example.test') } }
    await space.helm('install', values)
    await space.untilAnyMayFail('service/sepiola-console')
    const password = await space.rootPassword()

    const ingress = { endpoint: 'https://cluster.example.test', address: '127.0.0.1', caFile: kubernetes.caFile }
    await get(`admin:${password}`, `${ingress.endpoint}/`)
    const report = await space.underLoad(ingress, async () => {
      await space.sh('kubectl delete secret sepiola-join')
      await space.restart('sepiola-2')
      await space.helm('upgrade', { ...values, setup: { buckets: [{ name: 'added' }] } })
    })
    expect(report.failures).toEqual([])
    expect(await get(`admin:${password}`, 'https://cluster.example.test/')).toContain('<Name>added</Name>')
    expect(await space.sh('kubectl get statefulset sepiola --output jsonpath={.status.updatedReplicas}')).toBe('3')
    expect(await space.sh(RESTARTS)).toBe('0 0 0')
    expect(await space.sh('kubectl logs statefulset/sepiola --all-pods')).not.toMatch(new RegExp(`${password}|sepiola1-`))
  })

  test("a cluster replaces the volume of the pod that created it, and then takes new credentials from the user's Secret", async () => {
    await using space = await Namespace.create(kubernetes, 'replaced')
    const storeRoot = (user: string) =>
      space.sh(`kubectl delete secret own --ignore-not-found
        kubectl create secret generic own --from-literal rootUser=${user} --from-literal rootPassword=${user}-password`)
    const ingress = { s3: hostOf('replaced.example.test'), console: hostOf('replaced-console.example.test') }
    const values = { ...CLUSTER, ingress, root: { existingSecret: 'own' } }
    const cat = 'https://replaced.example.test/photos/cat'
    await storeRoot('old')
    await space.helm('install', { ...values, setup: { buckets: [{ name: 'photos' }] } })
    await put('old:old-password', cat, 'meow')
    await space.untilAnyMayFail('sepiola-0')

    await space.sh(sampleWith('lost=sepiola-2'))
    expect(await signIn(ingress.console.host, 'old', 'old-password')).toMatchObject({ cluster: { isServer: true } })
    await space.untilReady('sepiola-2')
    await space.untilAnyMayFail('sepiola-2')

    await storeRoot('new')
    await space.helm('upgrade', { ...values, setup: { buckets: [{ name: 'added' }] } })
    expect(await get('new:new-password', cat)).toBe('meow')
    await expect(signed('old:old-password', cat)).rejects.toThrow('InvalidAccessKeyId')
    expect(await get('new:new-password', 'https://replaced.example.test/')).toContain('<Name>added</Name>')
  })

  test('the plain manifest forms a cluster, whose pods all restart without the join token', async () => {
    await using space = await Namespace.create(kubernetes, 'plain')
    const output = await space.deploy(sampleWith('deploy/kubernetes.yaml'))
    const keys = ['access', 'secret'].map((kind) => new RegExp(`${kind} key +(\\S+)`).exec(output)?.[1]).join(':')
    const request = `kubectl exec sepiola-more-0 -- curl -sS --fail-with-body --cacert /data/sepiola/tls/ca.pem --user '${keys}' \
      --aws-sigv4 aws:amz:us-east-1:s3 --header x-amz-content-sha256:UNSIGNED-PAYLOAD https://sepiola-s3:9000/photos`
    await space.untilAnyMayFail('sepiola-first-0')
    await space.sh(`${request} --request PUT`)
    await space.restart('sepiola-first-0 sepiola-more-0 sepiola-more-1')
    expect(await eventually(() => space.sh(request))).toContain('<ListBucketResult')
    expect(await space.sh(RESTARTS)).toBe('0 0 0')
  })
})
