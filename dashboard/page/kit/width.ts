// The width of an element, for what is laid out by hand.
import type { RefObject } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'

/** 0 until it has been measured. */
export function useWidth(ref: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(0)
  useLayoutEffect(() => {
    const element = ref.current as HTMLElement
    const measure = (): void => setWidth(element.clientWidth)
    // A frame later: what is drawn for the new width may change the element's height, which an observer must not do.
    const observer = new ResizeObserver(() => requestAnimationFrame(measure))
    observer.observe(element)
    measure()
    return () => observer.disconnect()
  }, [])
  return width
}
