// The options that need a newer cluster format. An earlier release does not start if its data directory lists an option that it lacks.
import { requireFormat, UNNAMED_FORMAT } from '../format.ts'
import { optionSpecs } from './options.ts'
import type { OptionSpec } from './tables/option-spec.ts'

const specs: Readonly<Record<string, OptionSpec | undefined>> = optionSpecs

/** Returns the cluster format that introduced an option. */
export const formatOfOption = (name: string): number => specs[name]?.format ?? UNNAMED_FORMAT

/** @throws FormatTooOld. */
export const requireOptionFormat = (cluster: { readonly format: number }, name: string): void =>
  requireFormat(cluster, formatOfOption(name), `the option ${name}`)
