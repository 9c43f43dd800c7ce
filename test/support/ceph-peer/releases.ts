// The releases of Ceph that tests run against, and where their programs are.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

export interface CephRelease {
  /** Such as 16. */
  readonly major: number
  /** Whether the daemons are missing. Tests are then skipped. */
  readonly isMissing: boolean
  /** The path of a program, such as `rbd` or `osdmaptool`. `python3` is the Python that has this release's modules. */
  program(name: string): string
}

const DAEMONS = ['ceph-mon', 'ceph-mgr', 'ceph-osd', 'radosgw']
const CLIENTS = join(import.meta.dirname, '../../../.tmp/clients')

const hasDaemons = (folder: string): boolean => DAEMONS.every((name) => existsSync(join(folder, name)))
const releaseIn = (folder: string, major: number): CephRelease => ({ major, isMissing: false, program: (name) => join(folder, name) })

function findOnPath(): CephRelease | undefined {
  const folder = process.env['PATH']?.split(delimiter).find(hasDaemons)
  if (folder === undefined) return undefined
  const { stdout } = spawnSync(join(folder, 'ceph-mon'), ['--version'], { encoding: 'utf8' })
  return releaseIn(folder, Number.parseInt(stdout.split(' ')[2] ?? '', 10))
}

/** The release whose daemons are first on PATH. */
export const cephOnPath: CephRelease | undefined = findOnPath()

/** Looks for a release in .tmp/clients, and then on PATH. */
export function cephRelease(major: number): CephRelease {
  const unpacked = join(CLIENTS, `ceph-${major}`, 'bin')
  if (hasDaemons(unpacked)) return releaseIn(unpacked, major)
  if (cephOnPath?.major === major) return cephOnPath
  return {
    major,
    isMissing: true,
    program(name) {
      throw new Error(`${name} of Ceph ${major} is missing: run .ci/run, or see test/clients/real-ceph/README.md`)
    },
  }
}

/** The oldest and the newest supported release, installed or not. */
export const CEPH_RELEASES: readonly CephRelease[] = [16, 20].map(cephRelease)

/** The newest installed release, or a missing release if none is installed. */
export const NEWEST_CEPH = (CEPH_RELEASES.findLast(({ isMissing }) => !isMissing) ?? CEPH_RELEASES.at(-1)) as CephRelease
