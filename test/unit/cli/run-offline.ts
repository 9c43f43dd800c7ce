// A command line as somebody types it where there is no cluster: its exit code, and all that it says.
import { main } from '../../../src/cli/command.ts'
import type { CliIo } from '../../../src/cli/common/io.ts'

export async function run(line: string): Promise<{ code: number; said: string }> {
  let said = ''
  const say = (text: string | Uint8Array): void => void (said += text)
  const io = { format: 'plain', signal: new AbortController().signal, out: say, err: say } as unknown as CliIo
  return { code: await main(line.split(' '), { SEPIOLA_DIR: '/nowhere' }, () => io), said }
}
