// Runs a command line without a cluster, and returns its exit code and all its output.
import { main } from '../../../src/cli/command.ts'
import type { CliIo } from '../../../src/cli/common/io.ts'

export async function run(line: string): Promise<{ code: number; said: string }> {
  let said = ''
  const say = (text: string | Uint8Array): void => void (said += text)
  const io = { format: 'plain', signal: new AbortController().signal, out: say, err: say } as unknown as CliIo
  return { code: await main(line.split(' '), { SEPIOLA_DIR: '/nowhere' }, () => io), said }
}
