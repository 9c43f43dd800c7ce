import { once } from 'node:events'
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { counting } from '../../bench/cpu.ts'
import { CallLog, traced } from '../../bench/system-calls.ts'
import { exited, spawn } from '../../support/program.ts'

const CALLS = 1000
/** For each input, a second thread makes a known number of calls, and touches new memory. */
const THREAD = `for (const fs = require('node:fs'); fs.writeSync(1, '.') && fs.readSync(0, Buffer.alloc(1)); Buffer.alloc(1 << 24, 1))
  for (let n = 0; n < ${CALLS}; n++) fs.existsSync('.')`

test('a call is counted once, even if it is interrupted or its line is incomplete', () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'calls')
  appendFileSync(path, '7     read(0x3 <unfinished ...>\n123456 pwrite64(0x4) = 0x1\n7     <... read resumed>) = 0\n7     fu')
  using log = new CallLog(path)
  expect(log.count()).toBe(2)
  appendFileSync(path, 'tex(0x1) = 0\n7     --- SIGURG {si_signo=SIGURG} ---\n7     +++ exited with 0 +++\n')
  expect([log.count(), log.count()]).toEqual([3, 3])
})

test('page faults are counted for all threads, and so are system calls while they are traced', async ({ skip }) => {
  const child = spawn(process.execPath, ['-e', 'new worker_threads.Worker(process.argv[1], { eval: true })', THREAD])
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await exited(child)
  })
  await once(child.stdout, 'data')
  const pid = child.pid as number
  const measure = async () => {
    const costs = counting(new Map([['server', pid]]))
    child.stdin.write('.')
    await once(child.stdout, 'data')
    return costs()
  }
  const { calls, faults } = await traced([pid], measure).catch((error: Error) => {
    if (/not installed|not permitted/.test(error.message)) skip(error.message)
    throw error
  })
  expect(Math.floor(calls / CALLS)).toBe(1)
  expect(faults).toBeGreaterThan(0)
  expect((await measure()).calls).toBe(0)
  // A process can have only one tracer.
  await traced([pid], () => expect(traced([pid], measure)).rejects.toThrow('not permitted'))
})
