// Saves a finding's input, and describes the finding with the commands that replay it.
import { hash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { Finding, Round } from './supervisor.ts'

const FOLDER = '.tmp/fuzz'
const PLAIN_BYTES_MAX = 2000

/** Equal for findings that probably have the same cause: the message without its numbers, and the first frame in the product. */
export function causeOf(target: string, { problem }: Finding): string {
  const frame = /\/((?:src|cluster|dashboard|proto)\/[\w/.-]+:\d+)/.exec(problem.replace(/^.*\/test\/fuzz\/.*$/gm, ''))?.[1] ?? ''
  return `${target}: ${problem.split('\n')[0]?.replace(/\d+/g, 'N').slice(0, 100)} ${frame}`
}

export function describeFinding({ target, seed, files }: Round, { index, problem, input }: Finding): string {
  const isPlain = input.length <= PLAIN_BYTES_MAX
  const file = files?.[index] ?? join(FOLDER, target, `${hash('sha1', input).slice(0, 10)}.json${isPlain ? '' : '.gz'}`)
  if (!files) {
    mkdirSync(join(FOLDER, target), { recursive: true })
    writeFileSync(file, isPlain ? `${input}\n` : gzipSync(input))
  }
  return [
    `${target}: ${problem.split('\n').slice(0, 12).join('\n')}`,
    `  input:            ${input.slice(0, 400)}`,
    `  replay the input: npm run tool -- fuzz --only ${target} --input ${file}`,
    ...(files ? [] : [`  replay its round: npm run tool -- fuzz --only ${target} --seed ${seed} --inputs ${index + 1}`]),
  ].join('\n')
}
