// `-i FILE` and `-o FILE`: read a command's input from a file and write its output to a file, as in `ceph`.
import { type CliIo, UsageError } from './io.ts'

/** Extracts -i FILE and -o FILE from the arguments. @throws UsageError. */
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
      if (path === undefined) throw new UsageError(`${word} requires a file name`)
      files[word.replaceAll('-', '')[0] as string] = path
    } else words.push(word)
  }
  return { words, input: files['i'], output: files['o'] }
}

/** Runs a command and redirects its output to the file given by -o, if any. */
export async function withOutput(argv: readonly string[], io: CliIo, run: (argv: string[], io: CliIo) => Promise<number>): Promise<number> {
  const { words, output } = takeFiles(argv)
  if (output === undefined) return run(words, io)
  const parts: Uint8Array[] = []
  const code = await run(words, { ...io, out: (data) => void parts.push(typeof data === 'string' ? Buffer.from(data) : data) })
  await io.writeFile(output, Buffer.concat(parts))
  return code
}
