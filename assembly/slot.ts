// The module of a slot (src/base/memory/slots.ts): the checksums that are computed where the data is.
export { prepare, update as crc64 } from './crc64nvme'
export { sums, xxh64 } from './piece-sums'
