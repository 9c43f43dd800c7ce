// Commands with names in them, written so that no name is taken for an option or for two names.

/** @param command its fixed words and options. */
export const withNames = (command: string, ...names: readonly string[]): string[] => [
  ...command.split(' '),
  ...(names.some((name) => name.startsWith('-')) ? ['--'] : []),
  ...names,
]

export interface ImageLocation {
  readonly pool: string
  readonly namespace: string
}

/** By itself, --pool=A/B would be the namespace B of the pool A. */
export const placeFlags = (pool: string, namespace = ''): string[] => [
  `--pool=${pool}`,
  ...(namespace || pool.includes('/') ? [`--namespace=${namespace}`] : []),
]

export const imageSpec = ({ pool, namespace }: ImageLocation, image: string): string => `${pool}/${namespace && `${namespace}/`}${image}`

/** `rbd VERB` of images (NAME or NAME@SNAP) in one place. A pool's name may hold what separates the parts of a spec. */
export function rbdWords(verb: string, place: ImageLocation, images: readonly string[], flags: readonly string[] = []): string[] {
  const isPlain = !/^-|[/@]/.test(place.pool + place.namespace)
  const target = images.length > 1 ? [`--dest-pool=${place.pool}`, `--dest-namespace=${place.namespace}`] : []
  const rest = isPlain
    ? [...images.map((image) => imageSpec(place, image)), ...flags]
    : [...placeFlags(place.pool, place.namespace), ...target, ...flags, '--', ...images]
  return ['rbd', ...verb.split(' '), ...rest]
}
