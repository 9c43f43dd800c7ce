// The builds of Sepiola that a run compares: the checkout, and releases from the git history.
import { basename, join } from 'node:path'
import { previousRelease } from '../../support/previous-release.ts'
import { program, root } from '../../support/program.ts'
import { UsageError } from '../usage-error.ts'
import { type SepiolaExtras, type SideName, titleOf } from './side.ts'

export interface Build extends SepiolaExtras {
  readonly name: SideName
  readonly program: string
  /** The folder of its libraries. */
  readonly dist: string
}

const NO_EXTRAS: SepiolaExtras = { args: [], env: {} }

export const checkoutBuild = (extras = NO_EXTRAS): Build => ({ name: 'sepiola', program, dist: join(root, 'dist'), ...extras })

/** Builds a release unless it is already built. The default is the previous release. */
export async function releaseBuild(commit?: string): Promise<Build> {
  const { folder, whyNot } = await previousRelease(commit)
  if (whyNot) throw new UsageError(`${whyNot}: fetch it, or ${commit ? 'correct --release' : 'use --no-previous'}`)
  const dist = join(folder, 'dist')
  return { name: basename(folder).replace('release-', ''), program: join(dist, 'sepiola.js'), dist, ...NO_EXTRAS }
}

export const startedWith = (command: string, { name, args, env }: Build): string =>
  `${titleOf(name)} was started with '${[...Object.entries(env).map((pair) => pair.join('=')), command, ...args].join(' ')}'.`
