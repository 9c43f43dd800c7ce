// Runs the image's `mc` in the test's process.
import { PassThrough, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { runMc } from '../../src/cli/mc/run.ts'

export async function ownMc(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  input: string | Uint8Array = '',
): Promise<{ code: number; stdout: string; stderr: string }> {
  const streams = { stdout: new PassThrough(), stderr: new PassThrough() }
  const [stdout, stderr] = [text(streams.stdout), text(streams.stderr)]
  const code = await runMc(args, env, { ...streams, stdin: Readable.from([Buffer.from(input)]) })
  for (const stream of Object.values(streams)) stream.end()
  return { code, stdout: await stdout, stderr: await stderr }
}
