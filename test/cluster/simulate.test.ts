// The shipped simulator in a program of its own.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { root, run } from '../support/program.ts'

/** Three concurrent clients, each with an SDK that has yet to read its files. The program exits without `stop`, with faults in progress. */
const PROGRAM = `
import { createRequire } from 'node:module'
import { Cluster } from '${pathToFileURL(join(root, 'dist', 'cluster.js'))}'
const { S3 } = createRequire(${JSON.stringify(join(root, 'package.json'))})('@aws-sdk/client-s3')
const sim = await Cluster.simulate({ seed: Number(process.argv[2]), buckets: ['bucket'] })
let retries = 0
await Promise.all(['a', 'b', 'c'].map(async (Key) => {
  const s3 = new S3(sim.s3.client)
  for (let i = 0; i < 5; i++) {
    const { $metadata } = await s3.putObject({ Bucket: 'bucket', Key, Body: sim.randomUUID() })
    retries += $metadata.attempts - 1
  }
}))
console.log(JSON.stringify({ retries, traceHash: sim.traceHash, faults: sim.faults }))
process.exitCode = 3
`

test('a program that fails ends though it has forgotten its simulation, and prints the line that gives the same run again', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'sepiola-simulate-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  writeFileSync(join(cwd, 'my program.mjs'), PROGRAM)
  const env = { PATH: `${join(process.execPath, '..')}:${process.env['PATH']}`, NODE_OPTIONS: '' }
  const first = await run(process.execPath, ['my program.mjs', '4'], { cwd, env })
  const line = "SEPIOLA_SEED=4 node 'my program.mjs' 4"
  expect(first).toMatchObject({ code: 3, stderr: expect.stringContaining(`\nReplay: ${line}\n`) })
  expect(JSON.parse(first.stdout).retries).toBeGreaterThan(0)
  expect(await run('sh', ['-c', line], { cwd, env })).toEqual(first)
})
