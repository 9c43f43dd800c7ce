// The cluster maps: OSDMap, MonMap and FSMap. Each describes the cluster at one epoch. The module is pure.
export { ANY_HOST, instanceString, isFenceable, isRange, parseInstance, rangeString } from './blocklist.ts'
export * from './crush.ts'
export * from './deprecated.ts'
export * from './fsmap.ts'
export * from './monmap.ts'
export * from './osdmap.ts'
export * from './placement.ts'
export * from './scrub-intervals.ts'
export * from './split.ts'
export * from './types.ts'
export { staleExceptions } from './upmap.ts'
export * from './write-holds.ts'

// For other modules of Sepiola only.

/** @internal */
export { type Draw, drawPg } from './draw.ts'
/** @internal */
export { devicesOf, domainTypesOf, staleSince } from './upmap.ts'
