// Gives the memory of large data back as soon as the data is done with. Left to the garbage collector, a buffer of 4 MiB costs 0.5 ms of CPU: for every
// so many megabytes V8 goes through the whole heap, and the system fetches and zeroes pages anew for each buffer.

/** For less it does not pay. */
export const GIVE_BACK_MIN = 32 << 10
const sole = new WeakSet<ArrayBufferLike>()

/** Notes that nobody else has any part of this data's buffer, or will have: whoever it is handed to may give it back. */
export function markSole<T extends Uint8Array>(data: T): T {
  if (data.buffer.byteLength >= GIVE_BACK_MIN) sole.add(data.buffer)
  return data
}

/** Frees the memory of data that is its holder's alone; nothing of it can be read afterwards. Other data stays as it is. */
export function giveBack(data: Uint8Array): void {
  const { buffer } = data
  if (sole.delete(buffer)) (buffer as ArrayBuffer).transfer(0)
}

const received = new WeakSet<ArrayBufferLike>()

/** Notes that a message's data has its buffer to itself, but may be stored as it is: whoever reads it from the store must not give it back. */
export function markReceived(data: Uint8Array): void {
  received.add(data.buffer)
}

/** As `giveBack`, for the one who took the message, once nobody whom it handed the data to has any part of it. */
export function giveBackReceived({ buffer }: Uint8Array): void {
  if (received.delete(buffer)) (buffer as ArrayBuffer).transfer(0)
}
