// The version in package.json is repeated in a few files, which a release must change together. So is the base image's.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../..', path), 'utf8')

test("the lock file, the Helm chart and the manual have the package's version", () => {
  const { version } = JSON.parse(read('package.json'))
  expect(JSON.parse(read('package-lock.json'))).toMatchObject({ version, packages: { '': { version } } })
  expect(parse(read('deploy/helm/sepiola/Chart.yaml'))).toMatchObject({ version, appVersion: version })
  const tarballs = read('docs/start/install.md').match(/sepiola-\d[\w.-]*/g)
  expect([...new Set(tarballs)]).toEqual([`sepiola-${version}.tgz`])
})

test('the image is built on the base image that Dependabot watches', () => {
  const [, base] = /^ARG BASE=(\S+)$/m.exec(read('Dockerfile')) ?? []
  expect(read('Dockerfile')).toContain(`\nFROM ${base} AS for-dependabot\n`)
})
