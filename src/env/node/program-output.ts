// Runs a helper program in the C locale, and collects its output.
import { spawn } from 'node:child_process'

/** The output is decoded as Latin-1, which keeps every byte. @throws Error ENOENT if it is not installed. */
export function programOutput(program: string, args: readonly string[], input = ''): Promise<{ ok: boolean; out: string; err: string }> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { env: { ...process.env, LC_ALL: 'C' } })
    const text = { out: '', err: '' }
    child.stdout.setEncoding('latin1').on('data', (part) => (text.out += part))
    child.stderr.setEncoding('latin1').on('data', (part) => (text.err += part))
    child.stdin.on('error', () => {}).end(input)
    child.on('error', reject).on('close', (code) => resolve({ ok: code === 0, ...text }))
  })
}
