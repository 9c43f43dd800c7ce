// useTyping: the text of a field that filters a list while the user types.
import { useEffect, useState } from 'preact/hooks'

const PAUSE_MS = 250

/** @returns the text, its setter, and the text at the latest pause. */
export function useTyping(first: string): [typed: string, setTyped: (text: string) => void, settled: string] {
  const [typed, setTyped] = useState(first)
  const [settled, setSettled] = useState(first)
  useEffect(() => {
    const timer = setTimeout(setSettled, PAUSE_MS, typed)
    return () => clearTimeout(timer)
  }, [typed])
  return [typed, setTyped, settled]
}
