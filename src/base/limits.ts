// Bounds of single operations that clients and OSDs must agree on.

/**
 * Omap keys that one operation may set, remove or ask for by name. An OSD does nothing else while it takes them in, some 4 us for each, and must be heard
 * of again within `osd_heartbeat_grace_ms`.
 */
export const OMAP_KEYS_PER_OPERATION_MAX = 262_144

/** In all lists and maps of one message from a client. Each becomes an object, which is far larger than its encoding. */
export const MESSAGE_ITEMS_MAX = 1 << 19
