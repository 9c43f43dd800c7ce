// The report that the differential tests add to a timeout: it names the side and the call that have not returned.
import { execFileSync } from 'node:child_process'
import * as nodeFs from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, type TestContext, test, vi } from 'vitest'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { MountHarness } from '../../../support/mount-harness.ts'
import { PendingCalls } from '../../../support/pending-calls.ts'

/** `timeOut` calls the failure hook as Vitest does, and returns the lines of the resulting message. */
function harness() {
  const hooks: ((context: TestContext) => unknown)[] = []
  const pending = new PendingCalls({ onTestFailed: (hook) => void hooks.push(hook) })
  const timeOut = (): string[] => {
    const error = { message: 'Test timed out' }
    for (const hook of hooks) hook({ task: { result: { errors: [error] } } } as TestContext)
    return error.message.split('\n')
  }
  return { pending, timeOut }
}

test.skipIf(process.platform === 'win32')("a call that hangs in Node's fs is reported on that side", async () => {
  const { pending, timeOut } = harness()
  const home = await nodeFs.mkdtemp(join(tmpdir(), 'sepiola-pending-'))
  onTestFinished(() => nodeFs.rm(home, { recursive: true }))
  const pipe = join(home, 'pipe')
  execFileSync('mkfifo', [pipe])
  const reading = pending.run("Node's fs", nodeFs, (fs) => fs.readFile(pipe, 'utf8'))
  const report = timeOut()
  await nodeFs.writeFile(pipe, 'late')
  expect(await reading).toBe('late')
  expect(report).toEqual([
    'Test timed out',
    `Pending on Node's fs: readFile('${pipe}', 'utf8'); the test's steps`,
    'Pending on Sepiola: nothing',
  ])
  expect(timeOut()).toEqual(['Test timed out'])
})

test("a handle's call that hangs in Sepiola is reported on that side, and calls that have ended are not", async () => {
  const { pending, timeOut } = harness()
  const mounted = await MountHarness.create()
  onTestFinished(() => mounted.end())
  const ours = await mounted.mount()
  const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<never>()]
  const { filer } = FileSystem.mountOf(ours).client
  vi.spyOn(filer, 'write').mockImplementation(() => {
    reached.resolve()
    return released.promise
  })
  await pending.run("Node's fs", nodeFs, (fs) => fs.stat(tmpdir()))
  const writing = pending.run('Sepiola', ours, async (fs) => {
    await fs.stat('/missing').catch(() => {})
    await using file = await fs.open('/file', 'w')
    await file.write('text')
  })
  await reached.promise
  const report = timeOut()
  released.reject(new Error('released'))
  await expect(writing).rejects.toThrow('released')
  expect(report.slice(1)).toEqual([
    "Pending on Node's fs: nothing",
    "Pending on Sepiola: the test's steps; handle of '/file': write('text')",
  ])
})
