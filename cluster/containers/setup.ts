// Copies a setup file into a container. Its secrets and policies are read on the host, and its seed folders are copied too.
import type { GenericContainer } from 'testcontainers'

const FOLDER = '/opt/sepiola-setup'

/** @throws SepiolaError EINVAL. */
export async function withSetupFile(container: GenericContainer, path: string | undefined): Promise<GenericContainer> {
  if (!path) return container
  const { portableSetup, readSetupFile } = await import('../../src/rgw/gateway/setup/file.ts')
  const setup = readSetupFile(path)
  const seedOf = (bucket: string): string => `${FOLDER}/seeds/${bucket}`
  const buckets = setup.buckets.map((bucket) => ({ ...bucket, seed: bucket.seed && seedOf(bucket.name) }))
  // The daemons do not run as the owner of the copies.
  const seeds = setup.buckets.flatMap(({ name, seed }) => (seed ? [{ source: seed, target: seedOf(name), mode: 0o755 }] : []))
  const target = `${FOLDER}/setup.json`
  const { text, variables } = portableSetup({ ...setup, buckets })
  return container
    .withCopyDirectoriesToContainer(seeds)
    .withCopyContentToContainer([{ content: text, target, mode: 0o644 }])
    .withEnvironment({ ...variables, SEPIOLA_SETUP_FILE: target })
}
