// Fixtures for what a user may have at the path of a daemon's directory, with a way to check that it is left unchanged.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'

/** Names, modes, contents and link targets, without following links. @param skipped names that are left out. */
export function treeOf(path: string, skipped = /^$/): unknown {
  const found = lstatSync(path, { throwIfNoEntry: false })
  if (!found || found.isSymbolicLink()) return found && `-> ${readlinkSync(path)}`
  if (found.isFile()) return `${found.mode} ${createHash('md5').update(readFileSync(path)).digest('hex')}`
  const names = readdirSync(path).filter((name) => !skipped.test(name))
  return [found.mode, Object.fromEntries(names.map((name) => [name, treeOf(join(path, name), skipped)]))]
}

export function writeDeep(path: string, text = 'precious'): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}

const succeeds = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0
const mount = (path: string): boolean => succeeds('mount', '-t', 'tmpfs', '-o', 'size=256m', 'none', path)
/** Detaches it even if a test that failed still has files open there. */
const unmount = (path: string): boolean => succeeds('umount', '-l', path)
const isMounted = (path: string): boolean => succeeds('mountpoint', '-q', path)
/** Only root can. */
const canMount = ((): boolean => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-mount-'))
  const can = mount(folder) && unmount(folder)
  rmSync(folder, { recursive: true })
  return can
})()

export interface Site {
  /** The daemon's folder, which may not exist yet. */
  readonly path: string
  /** An empty folder outside the cluster's directory. */
  readonly outside: string
  /** The folder of a daemon of the same kind in another cluster. */
  readonly ofAnotherCluster: string
}
interface Fixture {
  /** Returns a snapshot of everything that must not change. */
  look(): unknown
  /** Restores the site to its previous state. */
  uproot(): void
}
type Plant = (site: Site) => Fixture

/** Plants something inside the folder, in addition to its contents. */
const inside =
  (name: (path: string) => string, make: (at: string, site: Site) => void): Plant =>
  (site) => {
    const at = join(site.path, name(site.path))
    const made = mkdirSync(dirname(at), { recursive: true }) ?? at
    make(at, site)
    return { look: () => [treeOf(at), treeOf(site.outside)], uproot: () => rmSync(made, { recursive: true }) }
  }
/** Plants something in place of the folder. */
const instead =
  (make: (site: Site) => void): Plant =>
  (site) => {
    const aside = `${site.outside}.aside`
    if (existsSync(site.path)) renameSync(site.path, aside)
    mkdirSync(dirname(site.path), { recursive: true })
    make(site)
    return {
      look: () => [treeOf(site.path), treeOf(site.outside)],
      uproot(): void {
        if (canMount) unmount(site.path)
        rmSync(site.path, { recursive: true })
        if (existsSync(aside)) renameSync(aside, site.path)
      },
    }
  }
const linkToPhotos = (at: string, { outside }: Site): void => {
  writeDeep(join(outside, 'photos', '2019.jpg'))
  symlinkSync(outside, at)
}

/** A command that would use or empty the folder must refuse each of these. */
export const obstacles: Readonly<Record<string, Plant>> = {
  'a file': inside(
    () => 'notes.txt',
    (at) => writeDeep(at),
  ),
  'a subfolder': inside(
    () => 'photos',
    (at) => writeDeep(join(at, '2019.jpg')),
  ),
  'a file in the folder of the ordered store': inside(
    (path) => join(basename(path).startsWith('mon.') ? 'store.db' : 'db', 'notes.txt'),
    (at) => writeDeep(at),
  ),
  'a link inside, with the name of a file of Sepiola': inside(() => 'block.new', linkToPhotos),
  'a file in place of the folder': instead(({ path }) => writeDeep(path)),
  'a link to a folder with files': instead((site) => linkToPhotos(site.path, site)),
  'a dangling link': instead(({ path, outside }) => symlinkSync(join(outside, 'not-mounted'), path)),
  "another cluster's store": instead(({ path, ofAnotherCluster }) => cpSync(ofAnotherCluster, path, { recursive: true })),
  ...(canMount && {
    'a mount point with files': instead(({ path }) => {
      mkdirSync(path)
      mount(path)
      writeDeep(join(path, 'photos', '2019.jpg'))
    }),
  }),
}

/** Attaches a disk at the folder's path, and moves any files of the folder to it. */
const disk =
  (attach: (site: Site) => void): Plant =>
  (site) => {
    const { path, outside } = site
    const aside = `${outside}.aside`
    if (existsSync(path)) renameSync(path, aside)
    mkdirSync(dirname(path), { recursive: true })
    attach(site)
    for (const name of existsSync(aside) ? readdirSync(aside) : []) cpSync(join(aside, name), join(path, name), { recursive: true })
    writeDeep(join(path, 'lost+found', '#1234'))
    return {
      look: () => [lstatSync(path).isSymbolicLink() && readlinkSync(path), canMount && isMounted(path), treeOf(join(path, 'lost+found'))],
      uproot: () => void (canMount && !lstatSync(path).isSymbolicLink() && unmount(path)),
    }
  }
const mountedBy = (attach: (site: Site) => unknown): Plant =>
  disk((site) => {
    mkdirSync(site.path)
    attach(site)
  })

/** A command must use each of these as it is. */
export const disks: Readonly<Record<string, Plant>> = {
  'a linked disk': disk(({ path, outside }) => symlinkSync(outside, path)),
  ...(canMount && {
    'a mounted disk': mountedBy(({ path }) => mount(path)),
    'a bind mount': mountedBy(({ path, outside }) => succeeds('mount', '--bind', outside, path)),
  }),
}
