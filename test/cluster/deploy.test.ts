// The Kubernetes manifests and the release workflow, checked against their schemas. image.test.ts runs the image and the compose file.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { hasValidator, MANIFESTS, statefulSets, VALIDATOR } from '../support/containers/manifests.ts'
import { root, run } from '../support/program.ts'

const actionlint = join(root, '.tmp/clients/actionlint/bin/actionlint')

test.skipIf(!hasValidator)("the manifests fit Kubernetes' schemas, without any unknown field", async () => {
  const { code, stdout } = await run(VALIDATOR, ['--strict', MANIFESTS])
  expect([code, stdout.match(/ passed for resource /gm)?.length], stdout).toEqual([0, 5])
})

test.skipIf(!hasValidator)('a new image restarts no pod automatically, so the monitors keep their majority', async () => {
  expect((await statefulSets()).map(({ spec }) => spec.updateStrategy)).toEqual([{ type: 'OnDelete' }, { type: 'OnDelete' }])
})

test.skipIf(!existsSync(actionlint))('actionlint accepts the release workflow', async () => {
  expect(await run(actionlint, ['.github/workflows/release.yml'], { cwd: root })).toEqual({ code: 0, stdout: '', stderr: '' })
})
