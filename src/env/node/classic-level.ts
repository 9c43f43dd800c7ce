// Loads LevelDB's binding on first use, because clients open no store and would pay for it at every start.
import { SepiolaError } from '../../base/mod.ts'

let loading: Promise<typeof import('classic-level')> | undefined

/** @throws SepiolaError ENOSYS, so that a broken installation does not pass for a damaged store. */
export const loadClassicLevel = (): Promise<typeof import('classic-level')> =>
  (loading ??= import('classic-level').catch((cause: Error) => {
    throw new SepiolaError('ENOSYS', `cannot load classic-level (${cause.message.split('\n')[0]}); install Sepiola again`, { cause })
  }))
