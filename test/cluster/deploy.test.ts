// The Kubernetes manifests and the release workflow, checked against their schemas. kubernetes.release.test.ts runs the manifests.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { hasValidator, MANIFESTS, resources, statefulSets, VALIDATOR } from '../support/containers/manifests.ts'
import { root, run } from '../support/program.ts'

const actionlint = join(root, '.tmp/clients/actionlint/bin/actionlint')

test.skipIf(!hasValidator)("the manifests fit Kubernetes' schemas, without any unknown field", async () => {
  const { code, stdout } = await run(VALIDATOR, ['--strict', MANIFESTS])
  expect([code, stdout.match(/ passed for resource /gm)?.length], stdout).toEqual([0, 5])
})

test.skipIf(!hasValidator)('a new image restarts no pod automatically, so the monitors keep their majority', async () => {
  expect((await statefulSets()).map(({ spec }) => spec.updateStrategy)).toEqual([{ type: 'OnDelete' }, { type: 'OnDelete' }])
})

test.skipIf(!hasValidator)('one disruption budget covers all pods, and a pod counts only while its monitor is in quorum', async () => {
  const app = { app: 'sepiola' }
  expect(await resources('PodDisruptionBudget')).toMatchObject([{ spec: { maxUnavailable: 1, selector: { matchLabels: app } } }])
  const pod = { metadata: { labels: app }, spec: { containers: [{ readinessProbe: { httpGet: { path: '/minio/health/machine' } } }] } }
  expect((await statefulSets()).map(({ spec }) => spec.template)).toMatchObject([pod, pod])
})

test.skipIf(!existsSync(actionlint))('actionlint accepts the release workflow', async () => {
  expect(await run(actionlint, ['.github/workflows/release.yml'], { cwd: root })).toEqual({ code: 0, stdout: '', stderr: '' })
})
