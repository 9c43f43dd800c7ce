// Measures the positions of the stage's nodes, so that lines can be drawn between them.
import type { RefObject } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import type { Place } from './geometry.ts'

export type Places = ReadonlyMap<string, Place>

/** @param names the node names. The nodes are measured again when these or any sizes change. */
export function usePlaces(stage: RefObject<HTMLElement | null>, names: readonly string[]): Places {
  const [places, setPlaces] = useState<Places>(new Map())
  useLayoutEffect(() => {
    const floor = stage.current as HTMLElement
    const nodes = [...floor.querySelectorAll<HTMLElement>('[data-node]')]
    const placeOf = ({ offsetLeft, offsetTop, offsetWidth, offsetHeight }: HTMLElement): Place => ({
      x: offsetLeft + offsetWidth / 2,
      y: offsetTop + offsetHeight / 2,
      height: offsetHeight,
    })
    const observer = new ResizeObserver(() => setPlaces(new Map(nodes.map((node) => [node.dataset['node'] ?? '', placeOf(node)]))))
    for (const element of [floor, ...nodes]) observer.observe(element)
    return () => observer.disconnect()
  }, [names.join()])
  return places
}
