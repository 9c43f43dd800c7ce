// The interface between a fuzz target and the engine.
import type { Logger } from '../../../src/base/mod.ts'
import type { Draw } from './draw.ts'

/** A running instance of the code under test. An input is JSON data that may contain bytes. */
export interface Subject<Input> {
  generate(draw: Draw): Input
  /** @returns whether the input was accepted. Whatever it throws is a finding. */
  send(input: Input): Promise<boolean> | boolean
  /** Makes a valid request. Whatever it throws is a finding. */
  probe(): Promise<unknown> | unknown
  /** A costlier check after the last input. Whatever it throws is a finding. */
  audit?(): Promise<unknown>
  stop?(): Promise<unknown> | unknown
}

export interface Harness {
  /** For the code under test: a logged programming error is a finding. */
  readonly log: Logger
  /** An empty folder, which is removed afterwards. */
  readonly folder: string
}

export type Target<Input = unknown> = (harness: Harness) => Promise<Subject<Input>> | Subject<Input>
