// `-i FILE` and `-o FILE`: input of a command from a file, and its answer into one, as `ceph` has them.
import { type CliIo, UsageError } from './io.ts'

/** Commands whose last argument may come from a file (-i FILE) or whose answer may go to one (-o FILE). @throws UsageError. */
export function takeFiles(argv: readonly string[]): { words: string[]; input: string | undefined; output: string | undefined } {
  const words: string[] = []
  const files: Record<string, string> = {}
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i] as string
    if (word === '--') {
      words.push(...argv.slice(i))
      break
    }
    if (word === '-i' || word === '-o' || word === '--in-file' || word === '--out-file') {
      const path = argv[++i]
      if (path === undefined) throw new UsageError(`${word} needs a file name`)
      files[word.replaceAll('-', '')[0] as string] = path
    } else words.push(word)
  }
  return { words, input: files['i'], output: files['o'] }
}

/** Runs a command whose answer goes to the file that -o names, if it does. */
export async function withOutput(argv: readonly string[], io: CliIo, run: (argv: string[], io: CliIo) => Promise<number>): Promise<number> {
  const { words, output } = takeFiles(argv)
  if (output === undefined) return run(words, io)
  const parts: Uint8Array[] = []
  const code = await run(words, { ...io, out: (data) => void parts.push(typeof data === 'string' ? Buffer.from(data) : data) })
  await io.writeFile(output, Buffer.concat(parts))
  return code
}
