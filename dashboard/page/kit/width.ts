// Measures the width of an element, for layouts computed in code.
import type { RefObject } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'

/** Returns 0 until the element has been measured. */
export function useWidth(ref: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(0)
  useLayoutEffect(() => {
    const element = ref.current as HTMLElement
    const measure = (): void => setWidth(element.clientWidth)
    // Deferred by a frame: re-rendering may change the element's height, which is not allowed inside a ResizeObserver callback.
    const observer = new ResizeObserver(() => requestAnimationFrame(measure))
    observer.observe(element)
    measure()
    return () => observer.disconnect()
  }, [])
  return width
}
