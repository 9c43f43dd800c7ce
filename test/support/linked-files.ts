// Files that are hard-linked into a directory from outside, each with another way to change after a snapshot of that directory.
import type { FileSystem } from '../../src/cephfs/mod.ts'

interface Names {
  readonly inside: string
  readonly outside: string
}
/** `round` counts the calls for one file from 0. */
type Change = (fs: FileSystem, names: Names, round: number) => Promise<unknown>

const overwrite = (fs: FileSystem, path: string, round: number) => fs.writeFile(path, `round ${round}`, { flag: 'r+', flush: true })

const CHANGES: Readonly<Record<string, Change>> = {
  overwritten: (fs, { outside }, round) => overwrite(fs, outside, round),
  'overwritten inside': (fs, { inside }, round) => overwrite(fs, inside, round),
  appended: (fs, { outside }) => fs.appendFile(outside, 'more'),
  truncated: (fs, { outside }, round) => fs.truncate(outside, round % 2 === 0 ? 2 : 50),
  async attributes(fs, { outside }, round) {
    await fs.chown(outside, round + 1, round + 2)
    await fs.chmod(outside, 0o600 + (round % 8))
    await fs.setxattr(outside, 'user.note', `round ${round}`)
    await fs.utimes(outside, 1000 + round, 2000 + round)
  },
  async 'unlinked inside'(fs, { inside, outside }, round) {
    if (round === 0) await fs.unlink(inside)
    await overwrite(fs, outside, round)
  },
  async 'unlinked outside'(fs, { inside, outside }, round) {
    if (round === 0) await fs.unlink(outside)
    await overwrite(fs, inside, round)
  },
  async 'unlinked everywhere'(fs, { inside, outside }, round) {
    if (round === 0) for (const path of [inside, outside]) await fs.unlink(path)
  },
  async 'moved out'(fs, { inside, outside }, round) {
    if (round === 0) await fs.rename(inside, `${outside}.moved`)
    await overwrite(fs, `${outside}.moved`, round)
  },
}

/**
 * Creates the files in one existing directory, and links them into another. One of them gets two names there.
 * @returns a function that changes every file. Its first call also removes and moves names.
 */
export async function linkFilesInto(fs: FileSystem, inside: string, outside: string): Promise<(client?: FileSystem) => Promise<void>> {
  const files = Object.entries(CHANGES).map(([name, change]) => ({ change, inside: `${inside}/${name}`, outside: `${outside}/${name}` }))
  for (const file of files) {
    await fs.writeFile(file.outside, `the first text of ${file.inside}`)
    await fs.setxattr(file.outside, 'user.note', 'first')
    await fs.link(file.outside, file.inside)
  }
  await fs.link(`${outside}/overwritten`, `${inside}/overwritten too`)
  let round = 0
  return async (client = fs) => {
    for (const file of files) await file.change(client, file, round)
    round++
  }
}
