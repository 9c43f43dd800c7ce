// The example projects in Python and Go pass under `sepiola test`, as their READMEs run them.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, type TestContext, test } from 'vitest'
import { root, run, sepiola } from '../support/program.ts'

/** The program that .ci/install-clients has put into this folder, or else the system's. */
function installed(folder: string, program: string): string {
  const path = join(root, '.tmp', 'clients', folder, 'bin', program)
  return existsSync(path) ? path : program
}

async function passes(context: TestContext, example: string, needs: string, probe: string[], command: string[]): Promise<string> {
  // Nothing is fetched while tests run.
  const options = {
    cwd: join(root, 'examples', example),
    env: { GOPROXY: 'off', GOTOOLCHAIN: 'local', CGO_ENABLED: '0' },
    timeoutMs: 280_000,
  }
  if ((await run(command[0] as string, probe, options)).code !== 0) {
    process.stderr.write(`examples/${example} is skipped: it needs ${needs}\n`)
    context.skip(`it needs ${needs}`)
  }
  const { code, stdout, stderr } = await sepiola(['test', '--', ...command], options)
  expect(code, stdout + stderr).toBe(0)
  return stdout
}

test('pytest with boto3', async (context) => {
  const command = [installed('boto3', 'python3'), '-B', '-m', 'pytest', '-p', 'no:cacheprovider']
  expect(await passes(context, 'pytest', 'Python with pytest and boto3', ['-c', 'import boto3, pytest'], command)).toContain('2 passed')
})

test('Go with the AWS SDK', async (context) => {
  // As .ci/install-clients has compiled it: without optimizing, which is quicker.
  const command = [installed('go', 'go'), 'test', '-count=1', '-vet=off', '-gcflags=all=-N -l', '-v', './...']
  const printed = await passes(context, 'go', "Go, and 'go mod download' in that folder", ['list', '-deps', '-test', './...'], command)
  expect(printed.match(/^--- PASS/gm)).toHaveLength(2)
})
