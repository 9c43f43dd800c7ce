// The error text for an option that does not exist: it names the nearest ones.
import { nearestNames } from '../text/suggestions.ts'

const spaced = (name: string): string => name.replaceAll('_', ' ')

export function unknownOption(typed: string, known: readonly string[]): string {
  const name = typed.replaceAll('-', '_')
  const none = `unrecognized option '${typed}'`
  // Ceph's, one for each part of a daemon.
  if (/^debug_[a-z]/.test(name)) return `${none}: a daemon that is started with SEPIOLA_LOG_LEVEL=debug in its environment logs more`
  const near = nearestNames(spaced(name).split(' '), known.map(spaced))
  return near.length === 0 ? none : `${none}; did you mean ${near.map((one) => one.replaceAll(' ', '_')).join(' or ')}?`
}
