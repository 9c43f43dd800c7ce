// Elections and Paxos as a pure, synchronous state machine that the monitor drives.
export * from './codec.ts'

export { PaxosNode } from './node.ts'
export * from './quorum.ts'
export * from './types.ts'
