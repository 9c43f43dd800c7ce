// A laboratory for one test, and ways to look into its frames.
import { onTestFinished } from 'vitest'
import { LabMachine } from '../../../../dashboard/lab/lab-machine.ts'
import type { LabAction, LabFrame, LabOrigin, LabRun } from '../../../../src/lab-contract/types.ts'

export class TestLab extends LabMachine {
  constructor(...parameters: ConstructorParameters<typeof LabMachine>) {
    super(...parameters)
    onTestFinished(() => this.close())
  }
  open(origin: LabOrigin, more: Partial<LabRun> = {}): Promise<LabFrame> {
    return this.handle({ kind: 'open', run: { origin, actions: [], ...more } })
  }
  act(action: LabAction): Promise<LabFrame> {
    return this.handle({ kind: 'act', action })
  }
  seek(step: number): Promise<LabFrame> {
    return this.handle({ kind: 'seek', step })
  }
  pass(ms: number): Promise<LabFrame> {
    return this.handle({ kind: 'forward', by: { ms } })
  }
}

export const nodeOf = ({ nodes }: LabFrame, name: string | undefined) => nodes.find((node) => node.name === name)!
export const lastOperation = ({ operations }: LabFrame) => operations.at(-1)!
/** The PG of the last operation. */
export const pgOf = (frame: LabFrame) => frame.pgs.find(({ id }) => id === lastOperation(frame).pg)!
