// Lock files between real processes, with the kernel's lock and on a system that has none.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { isLocked } from '../../../src/env/node/lock/kernel.ts'
import { lockHolder, takeLock } from '../../../src/env/node/lock/lock-file.ts'

const dir = mkdtempSync(join(tmpdir(), 'sepiola-lock-'))
afterAll(() => rmSync(dir, { recursive: true }))
const MODULE = new URL('../../../src/env/node/lock/lock-file.ts', import.meta.url).href

/** A process that takes the lock and tries it a second time. It says how that went, and exits when its standard input ends. */
async function holder(path: string, prelude = '') {
  const script = `${prelude}
    const { takeLock } = await import(${JSON.stringify(MODULE)})
    await takeLock(process.argv[1])
    console.log(await takeLock(process.argv[1]).then(() => 'taken twice', (error) => error.message))
    process.stdin.resume()`
  const child = spawn(process.execPath, ['--input-type=module', '-e', script, path], { stdio: ['pipe', 'pipe', 'inherit'] })
  const [said] = await once(child.stdout, 'data')
  const kill = async (): Promise<unknown> => child.kill('SIGKILL') && once(child, 'exit')
  return { pid: child.pid, said: String(said), kill }
}

test("the kernel's lock decides when the pid in the file is of another namespace, and ends with its holder", async () => {
  const path = join(dir, 'kernel')
  const { pid, kill } = await holder(path)
  try {
    await expect(takeLock(path)).rejects.toMatchObject({ code: 'EBUSY', message: expect.stringContaining(`process ${pid}`) })
    copyFileSync(path, join(dir, 'copy'))
    expect(lockHolder(join(dir, 'copy'))).toBeUndefined()
    writeFileSync(path, readFileSync(path, 'utf8').replace(/^(\d+ \d*) \S+/, '$1 another-boot:1'))
    expect(lockHolder(path)).toMatchObject({ isElsewhere: true })
    await expect(takeLock(path)).rejects.toThrow(/in another container/)
    // A full disk leaves the file empty.
    writeFileSync(path, '')
    expect(lockHolder(path)).toMatchObject({ isElsewhere: true })
  } finally {
    await kill()
  }
  expect(lockHolder(path)).toBeUndefined()
  await (await takeLock(path)).release()
  expect(existsSync(path)).toBe(false)
})

test('without a kernel lock, the name in the file is the lock', async () => {
  const path = join(dir, 'named')
  // Linux ignores O_EXLOCK, as a runtime might.
  const { pid, said, kill } = await holder(path, "Object.defineProperty(process, 'platform', { value: 'freebsd' })")
  try {
    expect([said, isLocked(path), readFileSync(path, 'utf8')]).toEqual([
      `${dir} is in use by this process\n`,
      false,
      expect.stringMatching(`^${pid} `),
    ])
  } finally {
    await kill()
  }
})
