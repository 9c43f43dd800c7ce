// The line on which a terminal shows the progress of a start.
import type { CliIo } from './io.ts'

export function progressLine(io: CliIo): { show(text: string): void; clear(): void } {
  let last = ''
  return {
    show(text): void {
      if (!io.interactive || text === last) return
      last = text
      io.progress(text)
    },
    clear(): void {
      if (io.interactive) io.progress('')
    },
  }
}
