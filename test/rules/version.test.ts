// The version in package.json is repeated in a few files, which a release must change together. So is the base image's.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { files } from './sources/reader.ts'

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../..', path), 'utf8')

test("the lock file, the Helm chart and the manual have the package's version", () => {
  const { version } = JSON.parse(read('package.json'))
  expect(JSON.parse(read('package-lock.json'))).toMatchObject({ version, packages: { '': { version } } })
  expect(parse(read('deploy/helm/sepiola/Chart.yaml'))).toMatchObject({ version, appVersion: version })
  const tarballs = read('docs/start/install.md').match(/sepiola-\d[\w.-]*/g)
  expect([...new Set(tarballs)]).toEqual([`sepiola-${version}.tgz`])
})

test('the Markdown files and the sources name a release by its version, and only one table has its commit', () => {
  const row = /^\| \d+\.\d+\.\d+ \| (\w+) \|/gm
  const commits = [...read('docs/reference/compatibility.md').matchAll(row)].map((match) => match[1] as string)
  expect(commits.length).toBeGreaterThanOrEqual(4)
  // The benchmark's flag takes a commit.
  const prose = (path: string): string =>
    read(path)
      .replace(row, '')
      .replace(/--release \w+/g, '')
  const pages = globSync(['*.md', '{deploy,docs,examples,proto,test}/**/*.md'], {
    cwd: join(import.meta.dirname, '../..'),
    exclude: ['**/node_modules'],
  })
  expect(pages).toContain('CHANGELOG.md')
  const namesCommit = (text: string): boolean => commits.some((commit) => text.includes(commit))
  expect([...pages, ...files].filter((path) => namesCommit(prose(path)))).toEqual([])
})

test('the image is built on the base image that Dependabot watches', () => {
  const [, base] = /^ARG BASE=(\S+)$/m.exec(read('Dockerfile')) ?? []
  expect(read('Dockerfile')).toContain(`\nFROM ${base} AS for-dependabot\n`)
})
