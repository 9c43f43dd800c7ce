// A command sender that uses Ceph's own librados and command parser, through client.py.
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { errno } from '../../src/base/mod.ts'
import { PYTHON } from '../support/ceph-programs.ts'
import { exited } from '../support/program.ts'
import { type Sender, wordsOf } from './session.ts'

export function libradosSender(conf: string): Sender & AsyncDisposable {
  const env = { ...process.env, CEPH_ARGS: undefined, CEPH_KEYRING: undefined }
  const child = spawn(PYTHON, [join(import.meta.dirname, 'client.py'), conf], { env, stdio: ['pipe', 'pipe', 'inherit'] })
  const replies = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return {
    async send(command, input) {
      const request = typeof command === 'string' ? { words: wordsOf(command) } : { args: command }
      child.stdin.write(`${JSON.stringify({ ...request, input: Buffer.from(input).toString('base64') })}\n`)
      const { value, done } = await replies.next()
      if (done) throw new Error(`client.py exited at ${JSON.stringify(command)}`)
      const reply = JSON.parse(value)
      // librados returns a timeout with either sign.
      if (Math.abs(reply.code) === errno.ETIMEDOUT) throw new Error(`no reply to ${JSON.stringify(command)}`)
      return reply.args && { ...reply, out: Buffer.from(reply.out, 'base64') }
    },
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL')
      await exited(child)
    },
  }
}
