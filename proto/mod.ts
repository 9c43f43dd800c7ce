// All wire messages and on-disk records. `pb` holds the generated codecs, and `messageTypes` holds the messenger's type numbers.

export { sepiola as pb } from './generated/sepiola.js'
export * from './mdsops.ts'
export * from './messages.ts'
export * from './opcodes.ts'
export * from './osdops.ts'
export { decodeBounded } from './wire.ts'
