// `npm run bench`, with the shortest loads. Its figures are not judged here.
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Line } from '../bench/report.ts'
import { everydayRows, isRate, RESIDENT_PEAK } from '../bench/rows.ts'
import { previousRelease } from '../support/previous-release.ts'
import { root, run } from '../support/program.ts'

const SHORT = '--server --rounds 1 --seconds 1 --keys 1100 --warm-up 0 --no-wait --json -'.split(' ')
const bench = (...args: string[]) => run(process.execPath, [join(root, 'test/bench/main.ts'), ...SHORT, ...args], { timeoutMs: 900_000 })

test('the benchmark measures every small request, the start and the memory of a server', async () => {
  const { code, stdout, stderr } = await bench('--no-previous', '--only', 's3-4k', '--only', 'start', '--only', 'memory-peak')
  expect(code, stderr).toBe(0)
  const measured = (JSON.parse(stdout) as Line[]).filter(({ outcomes }) => Number(outcomes['sepiola']?.median) > 0)
  const requests = ['put', 'get', 'head', 'list', 'delete'].map((verb) => `s3-4k-${verb}`)
  expect(measured.map(({ row }) => row.name)).toEqual([...requests, 'start', 'memory-peak'])
})

test('the previous release is a side by default, with its own ratio and costs', async ({ skip }) => {
  const { folder, whyNot } = await previousRelease()
  if (whyNot) skip(whyNot)
  const commit = folder.split('-').at(-1) as string
  const { code, stdout, stderr } = await bench('--only', 's3-1m-get-first,cold-put', '--no-calls')
  expect(code, stderr).toBe(0)
  const lines = JSON.parse(stdout) as Line[]
  expect(lines.map(({ ratios }) => Number(ratios[commit]) > 0)).toEqual([true, true, true])
  expect(lines.at(-1)?.outcomes[commit]).toMatchObject({ shareOfWarm: expect.any(Number), faults: expect.any(Number) })
})

test('an argument that the server refuses ends the benchmark with its message', async () => {
  const { code, stderr } = await bench('--no-previous', '--only', 'start', '--sepiola-arg=--no-such-flag')
  expect(code).toBe(1)
  expect(stderr).toMatch(/sepiola has exited with 2[\s\S]*no-such-flag/)
})

test('every everyday row is measured on a server', async () => {
  const { code, stdout, stderr } = await bench('--everyday', '--no-previous', '--no-calls', '--large-keys', '16')
  expect(code, stderr).toBe(0)
  const medians = new Map((JSON.parse(stdout) as Line[]).map(({ row, outcomes }) => [row.name, outcomes['sepiola']?.median]))
  for (const row of everydayRows.filter(({ name }) => !stderr.includes(`The row ${name} is omitted`)))
    expect(medians.get(row.name), row.name).toBeGreaterThanOrEqual(isRate(row) ? Number.MIN_VALUE : 0)
  expect(medians.get(RESIDENT_PEAK)).toBeGreaterThan(0)
})

test('without other programs, a row that needs one is omitted with the reason, and the client in Node sends the loads', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  symlinkSync('/bin/sh', join(folder, 'sh'))
  vi.stubEnv('PATH', folder)
  const { code, stdout, stderr } = await bench('--everyday', '--no-previous', '--only', 'rclone,aws-down,https-get-1,range-64k')
  expect(code, stderr).toBe(0)
  expect((JSON.parse(stdout) as Line[]).map(({ row }) => row.name)).toEqual(['https-get-1', 'range-64k'])
  expect(stderr).toContain('The row rclone-sync is omitted, because rclone is not installed.')
  expect(stderr).toContain('The row aws-down is omitted, because aws is not installed.')
})
