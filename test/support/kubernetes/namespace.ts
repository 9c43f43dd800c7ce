// A namespace of the tests' Kubernetes that holds one installation of Sepiola, and the steps that a user takes in it.
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { vi } from 'vitest'
import type { LoadReport, LoadSettings } from '../checked-load.ts'
import { untilAnyMayFail } from '../three-hosts.ts'
import { CHART } from './chart.ts'
import type { Kubernetes } from './cluster.ts'

/** Kubernetes' controllers apply a change some time after the API server has accepted it. */
export const eventually = <T>(attempt: () => Promise<T>): Promise<T> => vi.waitFor(attempt, { timeout: 240_000, interval: 2000 })

export class Namespace implements AsyncDisposable {
  readonly #kubernetes: Kubernetes
  readonly #name: string

  private constructor(kubernetes: Kubernetes, name: string) {
    this.#kubernetes = kubernetes
    this.#name = name
  }

  /** The namespace admits only restricted pods. Its Secret `certificate` is valid for *.example.test. */
  static async create(kubernetes: Kubernetes, name: string): Promise<Namespace> {
    const namespace = new Namespace(kubernetes, name)
    await namespace.sh(`kubectl create namespace ${name}
      kubectl label namespace ${name} pod-security.kubernetes.io/enforce=restricted
      kubectl create secret tls certificate --cert ~/cert.pem --key ~/key.pem`)
    return namespace
  }

  /** Runs a script whose `kubectl` and `helm` use this namespace. */
  sh(script: string, input?: string): Promise<string> {
    const functions = ['kubectl', 'helm'].map((program) => `${program}() { command ${program} --namespace ${this.#name} "$@"; }`)
    return this.#kubernetes.ok(['bash', '-euo', 'pipefail', '-c', [...functions, script].join('\n')], input)
  }

  /** Like `sh`, for a script that waits for pods. If it fails, the error says what has happened to them. */
  deploy(script: string, input?: string): Promise<string> {
    return this.sh(script, input).catch(async (error: Error) => {
      error.message += `\n${await this.#history()}`
      throw error
    })
  }

  async helm(verb: 'install' | 'upgrade', values: object): Promise<void> {
    await this.deploy(`helm ${verb} sepiola ${CHART} --values - --wait`, JSON.stringify(values))
  }

  rootPassword(): Promise<string> {
    return this.sh('kubectl get secret sepiola-root --output jsonpath={.data.rootPassword} | base64 --decode')
  }

  async untilReady(pods: string): Promise<void> {
    await eventually(() => this.sh(`kubectl wait --for=condition=Ready pod ${pods}`))
  }
  async restart(pods: string): Promise<void> {
    await this.sh(`kubectl delete pod ${pods}`)
    await this.untilReady(pods)
  }
  async untilAnyMayFail(pod: string): Promise<void> {
    await untilAnyMayFail(async (...words) => JSON.parse(await this.sh(`kubectl exec ${pod} -- sepiola ${words.join(' ')} --format json`)))
  }

  /** Runs the steps while a client writes, reads and checks objects, by default through the Service. */
  async underLoad(settings: Partial<LoadSettings>, steps: () => Promise<void>): Promise<LoadReport> {
    const endpoint = await this.sh('kubectl get service sepiola --output jsonpath=http://{.spec.clusterIP}:9000')
    const credentials = { accessKeyId: 'admin', secretAccessKey: await this.rootPassword() }
    const program = join(import.meta.dirname, '../checked-load.ts')
    const load = this.#kubernetes.spawn(process.execPath, program, JSON.stringify({ endpoint, credentials, ...settings }))
    const replies = createInterface({ input: load.stdout })[Symbol.asyncIterator]()
    try {
      load.stdin.write('4\n')
      await replies.next()
      await steps()
    } finally {
      load.stdin.end('stop\n')
    }
    const report: LoadReport = JSON.parse((await replies.next()).value as string)
    if (report.failures.length > 0) console.error([...report.failures, await this.#history()].join('\n'))
    return report
  }

  /** Returns the errors that the ingress controller has answered with, and what has happened to the pods, or why that cannot be read. */
  #history(): Promise<string> {
    const columns = 'FIRST:.firstTimestamp,LAST:.lastTimestamp,COUNT:.count,OBJECT:.involvedObject.name,MESSAGE:.message'
    return this.sh(`tail --lines 60 ~/logs/traefik
      kubectl get events --sort-by .firstTimestamp --output custom-columns=${columns}
      for pod in $(kubectl get pods --output name); do kubectl logs $pod --prefix --timestamps --tail 40 2>&1 || true; done`).catch(String)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.sh('kubectl delete statefulsets --all')
  }
}
