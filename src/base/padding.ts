// Filler for the messages that must show whether a network path carries large packets.

/** More than an Ethernet packet can carry. It is small enough for every heartbeat. */
export const PACKET_PADDING = new Uint8Array(2000)
/** More than a jumbo frame can carry, so it fills a packet on any network. */
export const JUMBO_PADDING = new Uint8Array(10 << 10)
