// A start's part in applying the setup file. It checks the file before anything changes, and later waits for the gateway that applies it.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { type ClusterLayout, hasCluster, hasJoined, paths, readLayout } from '../../src/datadir/layout.ts'
import { removeFile } from '../../src/env/node/mod.ts'
import { type ClusterOptions, invalid } from './options.ts'

const WAIT_MS = 60_000

/** The file with the problems of the setup file, which the gateway writes when it has applied it. */
export const setupReportOf = (dir: string): string => join(paths.run(dir), 'setup.json')

/** Returns the name of the gateway that applies the setup file, if there is such a file. */
export function setupGatewayOf(layout: ClusterLayout): string | undefined {
  const isHere = layout.s3.setupMachine === (hasJoined(layout) ? layout.machine.name : undefined)
  return layout.s3.setupFile !== undefined && isHere && layout.rgws[0] ? `rgw.${layout.rgws[0].id}` : undefined
}

/** A saved file that has become unusable is only reported, by the gateway. @throws SepiolaError EINVAL. */
export async function checkSetupFile(dir: string, { setup, rgw }: ClusterOptions): Promise<void> {
  if (existsSync(setupReportOf(dir))) removeFile(setupReportOf(dir))
  if (!setup) return
  if ((rgw ?? (hasCluster(dir) ? readLayout(dir).rgws.length : 1)) === 0) throw invalid('a setup file needs an S3 gateway: add --rgw 1')
  const { readSetupFile } = await import('../../src/rgw/gateway/setup/file.ts')
  readSetupFile(setup)
}

/** Waits until the setup file has been applied. @returns the problems. */
export async function setupProblems(
  dir: string,
  layout: ClusterLayout,
  { timeoutMs = WAIT_MS, signal }: ClusterOptions,
): Promise<string[]> {
  if (!setupGatewayOf(layout)) return []
  const report = setupReportOf(dir)
  for (const until = performance.now() + timeoutMs; !existsSync(report); await sleep(10))
    if (performance.now() > until || signal?.aborted) return ['the setup file has not been applied yet; S3 requests wait for it']
  return JSON.parse(readFileSync(report, 'utf8')) as string[]
}
