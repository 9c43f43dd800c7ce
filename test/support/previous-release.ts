// The previous release, built from git history. `.ci/run` builds it in advance. Otherwise the first test that needs it does.
import { join } from 'node:path'
import { root, run } from './program.ts'

const NOT_IN_HISTORY = 3

/** Returns the folder of the release's package, or the reason why it cannot be built. `commit` selects another release. */
export async function previousRelease(commit?: string): Promise<{ readonly folder: string; readonly whyNot?: string }> {
  const { code, stdout, stderr } = await run('bash', [join(root, '.ci/install-previous-release'), commit ?? ''], { timeoutMs: 400_000 })
  if (code === NOT_IN_HISTORY) return { folder: '', whyNot: stderr.trim() }
  if (code !== 0) throw new Error(`cannot build ${commit ?? 'the previous release'}: ${stderr}`)
  return { folder: stdout.trim() }
}
