// Copies the durable part of each log. A copy repairs its log, and outlives it until the recovery point has moved past it.
import { closeSync, fdatasync, openSync, writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { SepiolaError } from '../../../../base/mod.ts'
import { syncFolder } from '../../files.ts'
import { codeOf } from '../../system.ts'
import { logName } from '../names.ts'
import { readFrom } from '../sectors.ts'
import type { StoreFolder } from './folder.ts'

const syncData = promisify(fdatasync)

interface OpenLog {
  readonly number: number
  /** The log stays readable through this descriptor after LevelDB has removed it. */
  readonly source: number
  readonly copy: number
  length: number
}

export class LogCopies {
  readonly #folder: StoreFolder
  #open: OpenLog | undefined
  /** The copies are complete from this log on. Infinite before the first copy. */
  completeFrom = Number.POSITIVE_INFINITY
  /** The total of all bytes copied. */
  bytes = 0

  constructor(folder: StoreFolder) {
    this.#folder = folder
  }

  /** Copies and syncs what the logs have gained. No write may run meanwhile. @param logs the existing logs, with the active log last. */
  async update(logs: readonly number[]): Promise<void> {
    const last = this.#open
    await this.#append()
    // LevelDB removes its logs in order. While the last copied log exists, no later log can have come and gone.
    let mayHaveSkipped = !last || !logs.includes(last.number)
    for (const log of logs.filter((number) => number > (last?.number ?? 0))) {
      const isOpen = this.#begin(log)
      if (isOpen && mayHaveSkipped) this.completeFrom = log
      mayHaveSkipped = !isOpen
      if (isOpen) await Promise.all([this.#append(), syncFolder(this.#folder.recovery)])
    }
    if (mayHaveSkipped) this.completeFrom = (logs.at(-1) ?? 0) + 1
  }

  /** @returns false if LevelDB has removed the log. */
  #begin(number: number): boolean {
    this.#release()
    let source: number
    try {
      source = openSync(this.#folder.live(logName(number)), 'r')
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return false
      throw error
    }
    try {
      this.#open = { number, source, copy: openSync(this.#folder.kept(logName(number)), 'wx', 0o600), length: 0 }
      return true
    } catch (error) {
      closeSync(source)
      throw error
    }
  }

  async #append(): Promise<void> {
    const log = this.#open
    if (!log) return
    const { bytes, unreadableUntil } = readFrom(log.source, log.length)
    if (unreadableUntil > 0) throw new SepiolaError('EIO', `cannot read ${this.#folder.live(logName(log.number))}`)
    if (bytes.length === 0) return
    writeFileSync(log.copy, bytes)
    log.length += bytes.length
    this.bytes += bytes.length
    await syncData(log.copy)
  }

  #release(): void {
    if (this.#open) for (const fd of [this.#open.source, this.#open.copy]) closeSync(fd)
    this.#open = undefined
  }

  /** The next update copies the logs from their start. */
  close(): void {
    this.#release()
    this.completeFrom = Number.POSITIVE_INFINITY
  }
}
