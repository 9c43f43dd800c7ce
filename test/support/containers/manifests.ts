// Reads the resources of deploy/kubernetes.yaml, with the YAML parser that kubernetes-validate installs.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { root, run } from '../program.ts'

export const MANIFESTS = join(root, 'deploy/kubernetes.yaml')
export const VALIDATOR = join(root, '.tmp/clients/kubernetes-validate/bin/kubernetes-validate')
export const hasValidator = existsSync(VALIDATOR)

interface StatefulSet {
  readonly kind: string
  readonly metadata: { name: string }
  readonly spec: {
    replicas: number
    serviceName: string
    updateStrategy?: object
    template: {
      metadata: { labels: object }
      spec: { securityContext: { runAsUser: number; runAsGroup: number }; containers: [{ args: string[]; readinessProbe: object }] }
    }
  }
}

export async function resources<T>(wanted: string): Promise<T[]> {
  const script = 'import json, sys, yaml; print(json.dumps(list(yaml.safe_load_all(open(sys.argv[1])))))'
  const { stdout } = await run(join(VALIDATOR, '../python'), ['-c', script, MANIFESTS])
  return (JSON.parse(stdout) as (T & { kind: string })[]).filter(({ kind }) => kind === wanted)
}
export const statefulSets = (): Promise<StatefulSet[]> => resources('StatefulSet')

/** Returns the pods that Kubernetes would create in the namespace `default`. */
export async function pods(): Promise<{ hostname: string; dnsName: string; user: string; args: string[] }[]> {
  return (await statefulSets()).flatMap(({ metadata, spec: { replicas, serviceName, template } }) =>
    Array.from({ length: replicas }, (_, n) => {
      const hostname = `${metadata.name}-${n}`
      const { securityContext, containers } = template.spec
      return {
        hostname,
        dnsName: `${hostname}.${serviceName}.default.svc.cluster.local`,
        user: `${securityContext.runAsUser}:${securityContext.runAsGroup}`,
        args: containers[0].args.map((arg) => arg.replaceAll('$(POD)', hostname).replaceAll('$(NAMESPACE)', 'default')),
      }
    }),
  )
}
