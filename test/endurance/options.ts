// The command line that the endurance tools share.
import { parseArgs } from 'node:util'

/** Reads flags whose values are whole numbers. It exits after `--help`, and with code 2 after a wrong argument. */
export function readArguments<Name extends string>(help: string, defaults: Record<Name, number>, words: readonly string[] = []) {
  const options = Object.fromEntries(Object.keys(defaults).map((name) => [name, { type: 'string' } as const]))
  try {
    const { values, positionals } = parseArgs({ options: { ...options, help: { type: 'boolean' } }, allowPositionals: words.length > 0 })
    if (values.help) {
      process.stdout.write(help)
      process.exit(0)
    }
    const [word = '', ...surplus] = positionals
    if (words.length > 0 && (!words.includes(word) || surplus.length > 0)) throw new Error(`name one of: ${words.join(', ')}`)
    const numbers = { ...defaults }
    for (const [name, text] of Object.entries(values)) {
      if (!/^[1-9]\d{0,8}$/.test(String(text))) throw new Error(`--${name} takes a whole number above 0, not '${text}'`)
      numbers[name as Name] = Number(text)
    }
    return { word, numbers }
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${help}`)
    return process.exit(2)
  }
}

/** Passes Ctrl-C to a run as its signal, so that the run stops its daemons and removes its folder. The process then exits with code 130. */
export function interruptible<T>(run: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => controller.abort())
  return run(controller.signal)
    .finally(() => controller.signal.aborted && process.exit(130))
    .catch((error: unknown) => Promise.reject(firstCause(error)))
}

/** If the clean-up of a failed run fails too, Node prints neither error. */
const firstCause = (error: unknown): unknown => (error instanceof SuppressedError ? firstCause(error.suppressed) : error)
