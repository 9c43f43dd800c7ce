// The status with which a registered service tells the monitors that its end is not an orderly stop.

export const SERVICE_FAILED = { state: 'failed' } as const

export const hasServiceFailed = (status: Readonly<Record<string, string>>): boolean => status['state'] === SERVICE_FAILED.state
