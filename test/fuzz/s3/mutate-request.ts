// Mutations of a request's path, parameters and headers.
import type { Draw } from '../engine/draw.ts'
import { mutateValue, oddText, type TextOptions } from '../mutate/text.ts'
import type { Pairs, Request } from './request.ts'

/** Changes, drops or repeats a pair, or adds one of `others`. */
export function mutatePairs(draw: Draw, pairs: Pairs, others: Pairs, options: TextOptions = {}): Pairs {
  const at = draw.below(pairs.length)
  const [own, other] = [pairs[at], draw.pick(others)]
  const changed = ([name, value]: Pairs[number]): Pairs[number] => [name, mutateValue(draw, value, options)]
  if (!own || draw.chance(0.25)) return other ? [...pairs, draw.chance(0.6) ? changed(other) : other] : pairs
  return draw.chance(0.85) ? pairs.with(at, changed(own)) : pairs.toSpliced(at, 1, ...draw.pick([[], [own, changed(own)]]))
}

/** Makes a mutator that borrows parameters and headers from the other samples. The first `fixedSegments` of a path change rarely. */
export function requestMutator(samples: readonly Request[], fixedSegments = 1): (draw: Draw, given: Request) => Request {
  const [query, headers] = [samples.flatMap((sample) => sample.query), samples.flatMap((sample) => sample.headers)]
  const options = { max: 30_000, words: [...query, ...headers].map(([, value]) => value) }
  function mutatePath(draw: Draw, path: string): string {
    const segments = path.split('/')
    const fixed = 1 + (draw.chance(0.2) ? draw.below(fixedSegments) : fixedSegments)
    return [...segments.slice(0, fixed), mutateValue(draw, segments.slice(fixed).join('/'), { max: 3000 })].join('/')
  }
  const mutateOnce = (draw: Draw, given: Request): Request => {
    if (draw.chance(0.1)) return { ...given, path: mutatePath(draw, given.path) }
    if (draw.chance(0.02)) return { ...given, method: draw.pick(samples).method }
    if (draw.chance(0.02)) return { ...given, query: [...given.query, [oddText(draw), '']] }
    return draw.below(given.query.length + given.headers.length + 2) <= given.query.length
      ? { ...given, query: mutatePairs(draw, given.query, query, options) }
      : { ...given, headers: mutatePairs(draw, given.headers, headers, options) }
  }
  return (draw, given) => draw.repeatedly(given, (current) => mutateOnce(draw, current))
}
