// Limits on which several modules must agree.

/**
 * The maximum number of omap keys that one operation may set, remove or fetch by name. An OSD is blocked for about 4 us per key, and must
 * respond again within `osd_heartbeat_grace_ms`.
 */
export const OMAP_KEYS_PER_OPERATION_MAX = 262_144

/** The maximum number of items in all lists and maps of one client message. Each becomes an object that is far larger than its encoding. */
export const MESSAGE_ITEMS_MAX = 1 << 19

/** The size of a setup file, and of each file that it names. */
export const SETUP_FILE_MAX_BYTES = 4 << 20
