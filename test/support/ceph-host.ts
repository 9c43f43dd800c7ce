// CephHost: the same access to a Sepiola cluster and to a real Ceph, for tests that use both Sepiola's and Ceph's clients.
import type { ChildProcess } from 'node:child_process'
import { afterAll } from 'vitest'
import type { CephPeer } from './ceph-peer/mod.ts'
import { CephPrograms, PYTHON } from './ceph-programs.ts'
import type { UpCluster } from './program.ts'
import { runCommandInside } from './run-command.ts'

export interface CephHost {
  /** A folder for the test's files. */
  readonly dir: string
  /** The flags with which `sepiola` finds the cluster. */
  readonly flags: readonly string[]
  /** The Python that has Ceph's modules, and the environment in which they find the cluster. */
  readonly python: string
  readonly env: NodeJS.ProcessEnv
  /** Runs one of Ceph's programs and expects success. */
  theirs(program: string, ...args: string[]): Promise<string>
  /** Runs a `sepiola` command and expects success. */
  ours(...args: string[]): Promise<string>
  /** Kills the process before the cluster stops. */
  endWith(child: ChildProcess): void
}

export function hostOfSepiola(cluster: UpCluster): CephHost {
  const programs = new CephPrograms(cluster.dir)
  return {
    dir: cluster.dir,
    flags: ['--dir', cluster.dir],
    python: PYTHON,
    env: programs.env,
    theirs: (program, ...args) => programs.ok(program, ...args),
    ours: (...args) => cluster.ok(...args),
    endWith: (child) => cluster.endWith(child),
  }
}

/** Call it in a suite, after `useCeph`. */
export function useHostOfCeph(ceph: () => CephPeer): () => CephHost {
  const children: ChildProcess[] = []
  afterAll(() => {
    for (const child of children) child.kill('SIGKILL')
  })
  return () => ({
    dir: ceph().dir,
    flags: ['--conf', ceph().conf],
    python: ceph().release.program('python3'),
    env: ceph().env,
    theirs: (program, ...args) => ceph().ok(program, ...args),
    async ours(...args) {
      const { code, stdout, stderr } = await runCommandInside(['--conf', ceph().conf, ...args])
      if (code !== 0) throw new Error(`sepiola ${args.join(' ')} failed with ${code}: ${stderr}`)
      return stdout
    },
    endWith: (child) => void children.push(child),
  })
}
